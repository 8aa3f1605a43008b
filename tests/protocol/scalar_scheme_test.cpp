// The LWE scheme behind the same oracle, messages and service.

#include <gtest/gtest.h>

#include "crypto/lwe/core/lwe_params.hpp"
#include "tests/protocol/small_world.hpp"

namespace hippocrypt::protocol {
namespace scalar_scheme_test {

auto offering(const SmallModel& m) {
  return serve(m, {.threads = 2, .offer_scalar = true}).value();
}

TEST(ScalarSchemeTest, GivesTheProductsOfThePackedScheme) {
  const auto m = test::make_small_model("rlwe2048");
  RecordingTransport transport{offering(m)};
  const auto setup = fetch_setup(transport, m);
  SystemRandom random;
  EncryptedOracle packed{setup, transport, random, {.tile_tokens = 16}};
  EncryptedOracle scalar{setup, transport, random, {.tile_tokens = 16, .scheme = Scheme::scalar}};
  for (const auto group : {LinearGroup::qkv, LinearGroup::down}) {
    const LinearSite site{1, group};
    const Matrix x = random_matrix(m.config.in_features(group), 19, 1);
    EXPECT_LT(relative_error(scalar.forward(site, x).value(), packed.forward(site, x).value()),
              5e-4);
    const Matrix dy = random_matrix(m.config.out_features(group), 19, 2);
    EXPECT_LT(relative_error(scalar.backward(site, dy).value(), packed.backward(site, dy).value()),
              5e-4);
  }
  EXPECT_GT(scalar.bytes_down(), 1000 * packed.bytes_down());  // what packing is for
}

TEST(ScalarSchemeTest, CoversACapacityLikeThePackedOne) {
  RecordingTransport transport{offering(world())};
  SystemRandom random;
  EncryptedOracle oracle{setup(),
                         transport,
                         random,
                         {.capacity_tokens = 9, .tile_tokens = 4, .scheme = Scheme::scalar}};
  ASSERT_TRUE(oracle.forward({0, LinearGroup::qkv}, random_matrix(48, 3, 1)));
  ASSERT_EQ(transport.requests.size(), 3U);
  for (const SharedBytes& frame : transport.requests) {
    const FrameView view = open_frame(*frame).value();
    EXPECT_EQ(view.body.size(), crypto::lwe_body_bytes(48, 4));
    EXPECT_EQ(decode<ProductRequest>(view)->scheme, Scheme::scalar);
  }
}

TEST(ScalarSchemeTest, AServerThatDoesNotOfferItSaysSo) {
  Hospital h{world(), 1, {.tile_tokens = 4, .scheme = Scheme::scalar}};
  EXPECT_EQ(errc_of(h.oracle.forward({0, LinearGroup::qkv}, random_matrix(48, 3, 1))),
            Errc::unsupported);
}

TEST(ScalarSchemeTest, AnAnswerBeyondAMessagesLimitIsRefused) {
  model::ModelLiteral wide = test::small_literal();
  wide.blocks = 1;
  wide.ffn = 1024;  // gate and up have 2,048 rows: 64 tokens of them take 512.5 MiB
  const auto m = test::make_small_model("rlwe1024", wide);
  const ProductRequest request{ids_of(m, {0, LinearGroup::gate_up}), 48, 64, scalar_bits,
                               Scheme::scalar};
  EXPECT_EQ(refusal_of(*offering(m), with_zero_body(request)).code, Errc::limit_exceeded);
}

}  // namespace scalar_scheme_test
}  // namespace hippocrypt::protocol
