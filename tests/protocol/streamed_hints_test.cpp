// Products whose hints are not at hand: the same bits, what travels, and what can go wrong.

#include <gtest/gtest.h>

#include "tests/protocol/small_world.hpp"

namespace hippocrypt::protocol {
namespace streamed_hints_test {

std::shared_ptr<const ServerSetup> table_of(ProductTransport& transport) {
  return fetch_setup(transport, world(), std::make_shared<NoHints>());
}

struct Products {
  Matrix forward, backward;
};

/// With the same random numbers every time.
Products products_of(std::shared_ptr<const ServerSetup> setup, ProductTransport& transport,
                     LinearSite site, std::size_t tokens, EncryptedOracle::Options options) {
  SeededRandom random{7};
  EncryptedOracle oracle{std::move(setup), transport, random, options};
  const auto& config = world().config;
  return {oracle.forward(site, random_matrix(config.in_features(site.group), tokens, 1)).value(),
          oracle.backward(site, random_matrix(config.out_features(site.group), tokens, 2)).value()};
}

TEST(StreamedHintsTest, ProductsAreTheSameToTheLastBit) {
  RecordingTransport transport{world().service};
  const auto whole = fetch_setup(transport);
  const auto table = table_of(transport);
  for (const LinearGroup group :
       {LinearGroup::qkv, LinearGroup::attention_out, LinearGroup::gate_up, LinearGroup::down}) {
    for (const EncryptedOracle::Options& options : {EncryptedOracle::Options{0, 16},
                                                    {64, 16},
                                                    {64, 64, 1},
                                                    {40, 16, 3, 0, {}, 2},
                                                    {0, 8, 2, std::size_t{1} << 20}}) {
      const LinearSite site{1, group};
      const Products want = products_of(whole, transport, site, 37, options);
      const Products got = products_of(table, transport, site, 37, options);
      EXPECT_TRUE(same_values(got.forward, want.forward));
      EXPECT_TRUE(same_values(got.backward, want.backward));
    }
  }
}

TEST(StreamedHintsTest, HintsAreAskedForOnceAProductHoweverManyTilesItHas) {
  RecordingTransport transport{world().service};
  const auto table = table_of(transport);
  transport.requests.clear();
  SeededRandom random{1};
  EncryptedOracle oracle{table, transport, random, {64, 8}};
  ASSERT_TRUE(oracle.forward({0, LinearGroup::qkv}, random_matrix(48, 20, 1)));
  std::uint64_t up = 0;
  std::size_t tiles = 0, pieces = 0;
  for (const SharedBytes& request : transport.requests) {
    up += request->size();
    (type_of(request) == MessageType::product_request ? tiles : pieces) += 1;
  }
  EXPECT_EQ(tiles, 8U);
  EXPECT_EQ(pieces, 1U);  // 80 outputs of 1,024 words fit one
  EXPECT_EQ(oracle.bytes_up(), up);
  const std::size_t answers = 8 * 80 * 8 * 2, hints = 80 * 1024 * 30 / 8;
  EXPECT_GT(oracle.bytes_down(), answers + hints);
  EXPECT_LT(oracle.bytes_down(), answers + hints + 9 * 512);
}

TEST(StreamedHintsTest, TheScalarSchemeNeedsNone) {
  RecordingTransport transport{serve(world(), {.offer_scalar = true}).value()};
  const auto table = table_of(transport);
  SeededRandom random{1};
  EncryptedOracle oracle{table, transport, random, {.tile_tokens = 8, .scheme = Scheme::scalar}};
  ASSERT_TRUE(oracle.forward({0, LinearGroup::qkv}, random_matrix(48, 8, 1)));
  for (const SharedBytes& request : transport.requests) {
    EXPECT_NE(type_of(request), MessageType::hint_request);
  }
}

/// What a forward product gives when the replies to hint requests are changed.
std::optional<Errc> refusal(const ReplyChange& change) {
  RecordingTransport transport{world().service, changing(MessageType::hint_reply, change)};
  SeededRandom random{1};
  EncryptedOracle oracle{table_of(transport), transport, random, {16, 16}};
  return errc_of(oracle.forward({0, LinearGroup::qkv}, random_matrix(48, 3, 1)));
}

TEST(StreamedHintsTest, WrongHintsNeverGiveAProduct) {
  const auto with = [](const Forgery<HintReply>& change) {
    return refusal([&](const SharedBytes& reply) { return forged_frame(reply, change); });
  };
  EXPECT_EQ(refusal([](const SharedBytes& reply) { return reply; }), std::nullopt);
  EXPECT_EQ(with([](HintReply&, Bytes& b) { b[1000] ^= 1; }), Errc::mismatch);
  EXPECT_EQ(with([](HintReply&, Bytes& b) { std::fill_n(b.begin(), 8, 255); }), Errc::malformed);
  EXPECT_EQ(with([](HintReply& r, Bytes&) { r.first_word += 16; }), Errc::mismatch);
  EXPECT_EQ(with([](HintReply&, Bytes& b) { b.pop_back(); }), Errc::malformed);
  SharedBytes too_fast = error_frame({Errc::limit_exceeded, "too fast"});
  EXPECT_EQ(refusal([&](const SharedBytes&) { return too_fast; }), Errc::limit_exceeded);
  int attempts = 0;
  EXPECT_EQ(refusal([&](const SharedBytes&) -> Result<SharedBytes> {
              ++attempts;
              return Error{Errc::unavailable, "unplugged"};
            }),
            Errc::unavailable);
  EXPECT_EQ(attempts, max_exchange_attempts);
}

TEST(StreamedHintsTest, NewMasksOnTheWayAreFollowed) {
  const auto server = deploy(world(), 3).value();
  InProcessTransport transport{server};
  const auto table = table_of(transport);
  SeededRandom random{1};
  EncryptedOracle oracle{table, transport, random, {16, 8}};
  const Matrix x = random_matrix(48, 16, 1);
  const Hash256 before = sha256(*server->service()->setup().frame().value());
  // Two tiles each: the second product's last tile comes too late, and both are sent anew.
  for (int i = 0; i < 2; ++i) {
    const auto y = oracle.forward({0, LinearGroup::qkv}, x);
    ASSERT_TRUE(y) << to_string(y.error());
    const auto int8 = model::quantize_rows(world().base.at({0, LinearGroup::qkv})).value();
    for (std::size_t r = 0; r < y->rows(); ++r) {
      double want = 0;
      for (std::size_t c = 0; c < 48; ++c) {
        want += double{int8.row_scale[r]} * int8.values[r * 48 + c] * double{x(c, 5)};
      }
      EXPECT_NEAR((*y)(r, 5), want, 0.02);
    }
  }
  EXPECT_NE(sha256(*server->service()->setup().frame().value()), before);
}

}  // namespace streamed_hints_test
}  // namespace hippocrypt::protocol
