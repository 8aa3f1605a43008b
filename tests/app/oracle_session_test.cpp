#include "app/inference/session/oracle_session.hpp"

#include <gtest/gtest.h>

#include <cmath>

#include "federation/protocol/in_process_transport.hpp"
#include "tests/integration/agreement.hpp"
#include "tests/protocol/small_model.hpp"
#include "tests/support/oracle_session.hpp"

namespace hippocrypt::app {
namespace {

using federation::OracleKind;

class OracleSessionTest : public testing::Test {
 protected:
  static OracleSession::Options options(OracleKind kind) {
    OracleSession::Options options;
    options.encryption.oracle = kind;
    options.encryption.params = "test512";
    options.encryption.insecure_test = true;
    options.encryption.tile_tokens = 8;
    options.encryption.exact_channels = 0;
    options.server.threads = 1;
    return options;
  }
  static model::Model small_model() {
    const auto config = model::ModelConfig::create(protocol::test::small_literal()).value();
    return {config, protocol::test::random_weights(config, 1),
            model::zero_client_weights<float>(config)};
  }
  static Matrix product(OracleKind kind) {
    const auto config = model::ModelConfig::create(protocol::test::small_literal()).value();
    const auto session = test_support::session_over(options(kind), small_model()).value();
    Matrix x{config->hidden, 3};
    for (std::size_t i = 0; i < x.size(); ++i) x.values()[i] = std::sin(static_cast<float>(i));
    session->set_capacity(0);
    Matrix y = session->oracle().forward({0, model::LinearGroup::qkv}, x).value();
    EXPECT_EQ(session->bytes_up() > 0, kind >= OracleKind::encrypted);
    EXPECT_EQ(!session->has_server(), kind < OracleKind::encrypted);
    return y;
  }
};

TEST_F(OracleSessionTest, EveryKindGivesTheSameProduct) {
  const Matrix exact = product(OracleKind::plain_fp32);
  for (const auto kind :
       {OracleKind::plain_int8, OracleKind::encrypted, OracleKind::encrypted_lwe}) {
    const Matrix y = product(kind);
    const double error = test_support::agreement_of(y.values(), exact.values()).relative_error();
    // int8 weights: about 0.3 % of the largest weight in each; the toy ring's noise is smaller.
    EXPECT_LT(error, 0.02) << to_string(kind);
  }
}

TEST_F(OracleSessionTest, NamesParametersThatDoNotExist) {
  auto unknown = options(OracleKind::encrypted);
  unknown.encryption.params = "rlwe7";
  const auto session = test_support::session_over(unknown, small_model());
  ASSERT_FALSE(session.has_value());
  EXPECT_EQ(session.error().code, Errc::not_found);
}

}  // namespace
}  // namespace hippocrypt::app
