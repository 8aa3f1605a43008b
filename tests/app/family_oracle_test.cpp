// Models of every family behind the blind server: what it does not know (biases, the rotation) is
// the hospital's, so encrypted logits are those of int8 weights.

#include <gtest/gtest.h>

#include <filesystem>

#include "app/inference/session/oracle_session.hpp"
#include "model/files/open_weights.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/transformer/transformer.hpp"
#include "tests/integration/agreement.hpp"
#include "tests/model/files/file_fixture.hpp"
#include "tests/support/oracle_session.hpp"

namespace hippocrypt::app {
namespace {

class FamilyOracle : public testing::TestWithParam<const char*> {};

TEST_P(FamilyOracle, EncryptedLogitsAreThoseOfInt8Weights) {
  const auto path = model::reference_path(GetParam());
  HIPPOCRYPT_NEED_REFERENCE(path);
  const auto opened = model::open_weights(path.string());
  ASSERT_TRUE(opened.has_value()) << to_string(opened.error());
  model::Batch batch;
  model::append_sequence(batch, {5, 900, 17, 3333, 4, 250, 1024, 8}, 1.0F);
  const auto logits = [&](model::LinearOracle& oracle) {
    return model::Transformer{opened->config, opened->client, oracle}
        .logits(batch, nullptr, model::LogitPositions::all)
        .value();
  };
  auto int8 = model::PlainInt8Oracle::create(opened->base).value();
  const Matrix wanted = logits(int8);

  OracleSession::Options options;
  options.encryption.oracle = federation::OracleKind::encrypted;
  options.encryption.exact_channels = 0;
  const auto session = test_support::session_over(options, *opened);
  ASSERT_TRUE(session.has_value()) << to_string(session.error());
  (*session)->set_capacity(0);
  const Matrix got = logits((*session)->oracle());
  const double error = test_support::agreement_of(got.values(), wanted.values()).relative_error();
  EXPECT_GT(error, 0.0);  // the noise of encryption
  EXPECT_LT(error, 0.02);
}

INSTANTIATE_TEST_SUITE_P(Models, FamilyOracle,
                         testing::Values("tiny_llama_hf", "tiny_llama.gguf", "tiny_qwen2_hf",
                                         "tiny_llama2_hf"));

}  // namespace
}  // namespace hippocrypt::app
