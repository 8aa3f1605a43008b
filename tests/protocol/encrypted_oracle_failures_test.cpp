#include <gtest/gtest.h>

#include <limits>

#include "tests/protocol/small_world.hpp"

namespace hippocrypt::protocol {
namespace encrypted_oracle_failures_test {

constexpr LinearSite site{0, LinearGroup::attention_out};

struct Outcome {
  Status status;
  std::size_t exchanges;
};

Outcome forward_once(RecordingTransport& transport, const Matrix& x = random_matrix(48, 4, 1),
                     LinearSite where = site) {
  SeededRandom random{4};
  EncryptedOracle oracle{setup(), transport, random, {8, 8}};
  const auto y = oracle.forward(where, x);
  return {y ? Status{} : Status{y.error()}, transport.requests.size()};
}

TEST(EncryptedOracleRetryTest, AFailedExchangeIsRepeatedWithTheSameBytes) {
  for (const Errc code : {Errc::unavailable, Errc::deadline}) {
    const auto break_once = [code](std::size_t i, const SharedBytes& reply) -> Result<SharedBytes> {
      if (i == 0) return Error{code, "the line broke"};
      return reply;
    };
    Hospital h{world(), 4, {8, 8}, break_once};
    const Matrix x = random_matrix(48, 4, 1);
    const auto y = h.oracle.forward(site, x);
    ASSERT_TRUE(y);
    ASSERT_EQ(h.transport.requests.size(), 2U);
    EXPECT_TRUE(same_bytes(*h.transport.requests[0], *h.transport.requests[1]));
    EXPECT_EQ(h.oracle.requests(), 1U);
    EXPECT_EQ(h.oracle.bytes_up(), 2 * h.transport.requests[0]->size());

    // The answer is the one that an unbroken line gives, to the last bit.
    Hospital other{world(), 4, {8, 8}};
    const Matrix wanted = other.oracle.forward(site, x).value();
    EXPECT_TRUE(same_values(wanted, *y));
  }
}

TEST(EncryptedOracleRetryTest, GivesUpAfterMaxAttempts) {
  RecordingTransport transport{world().service, failing({Errc::deadline, "no answer in time"})};
  const Outcome outcome = forward_once(transport);
  ASSERT_EQ(errc_of(outcome.status), Errc::deadline);
  EXPECT_EQ(outcome.exchanges, std::size_t{max_exchange_attempts});
  for (const SharedBytes& request : transport.requests) {
    EXPECT_TRUE(same_bytes(*request, *transport.requests[0]));
  }
}

TEST(EncryptedOracleRetryTest, OtherFailuresAreNotRepeated) {
  RecordingTransport transport{world().service, failing({Errc::cancelled, "stopped by the user"})};
  const Outcome outcome = forward_once(transport);
  ASSERT_EQ(errc_of(outcome.status), Errc::cancelled);
  EXPECT_EQ(outcome.exchanges, 1U);
}

TEST(EncryptedOracleRetryTest, AnErrorReplyIsPassedOnAndNotRepeated) {
  for (const Errc code : {Errc::unavailable, Errc::mismatch, Errc::limit_exceeded}) {
    const auto refuse = [code](std::size_t, const SharedBytes&) {
      return error_frame({code, "no"});
    };
    RecordingTransport transport{world().service, refuse};
    const Outcome outcome = forward_once(transport);
    ASSERT_EQ(errc_of(outcome.status), code);
    EXPECT_EQ(outcome.status.error().detail, "the server refused: no");
    EXPECT_EQ(outcome.exchanges, 1U);
  }
}

/// What the client says to a reply that has been replaced.
std::optional<Errc> verdict_on(const ReplyChange& change) {
  RecordingTransport transport{world().service, changing(MessageType::product_reply, change)};
  const Outcome outcome = forward_once(transport);
  EXPECT_EQ(outcome.exchanges, 1U);
  return errc_of(outcome.status);
}

std::optional<Errc> verdict(const Forgery<ProductReply>& forge) {
  return verdict_on([&](const SharedBytes& reply) { return forged_frame(reply, forge); });
}

TEST(EncryptedOracleLyingServerTest, ARepliesIdsMustBeTheRequests) {
  EXPECT_EQ(verdict([](ProductReply& r, Bytes&) { r.ids.request_id += 1; }), Errc::mismatch);
  EXPECT_EQ(verdict([](ProductReply& r, Bytes&) { r.ids.params_fingerprint[3] ^= 1; }),
            Errc::mismatch);
  EXPECT_EQ(verdict([](ProductReply& r, Bytes&) { r.ids.model_fingerprint[3] ^= 1; }),
            Errc::mismatch);
  EXPECT_EQ(verdict([](ProductReply& r, Bytes&) { r.ids.mask_nonce[3] ^= 1; }), Errc::mismatch);
  EXPECT_EQ(verdict([](ProductReply& r, Bytes&) { r.ids.block = 1; }), Errc::mismatch);
  EXPECT_EQ(verdict([](ProductReply& r, Bytes&) { r.ids.group = 3; }), Errc::mismatch);
  EXPECT_EQ(verdict([](ProductReply& r, Bytes&) { r.ids.direction = Direction::backward; }),
            Errc::mismatch);
}

TEST(EncryptedOracleLyingServerTest, AnotherShapeIsAMismatch) {
  EXPECT_EQ(verdict([](ProductReply& r, Bytes& body) {
              r.out -= 1;
              body.resize(r.body_bytes());
            }),
            Errc::mismatch);
  EXPECT_EQ(verdict([](ProductReply& r, Bytes& body) {
              r.tokens += 1;
              body.resize(r.body_bytes());
            }),
            Errc::mismatch);
}

TEST(EncryptedOracleLyingServerTest, ABodyOfTheWrongLengthIsMalformed) {
  EXPECT_EQ(verdict([](ProductReply&, Bytes& body) { body.pop_back(); }), Errc::malformed);
  EXPECT_EQ(verdict([](ProductReply&, Bytes& body) { body.push_back(0); }), Errc::malformed);
  EXPECT_EQ(verdict([](ProductReply&, Bytes& body) { body.clear(); }), Errc::malformed);
}

std::optional<Errc> verdict_on_bytes(const std::function<void(Bytes&)>& forge) {
  return verdict_on([&](const SharedBytes& reply) {
    Bytes bytes(reply->begin(), reply->end());
    forge(bytes);
    return SharedBytes{std::move(bytes)};
  });
}

TEST(EncryptedOracleLyingServerTest, BrokenFramesAreNamedForWhatTheyAre) {
  EXPECT_EQ(verdict_on_bytes([](Bytes& b) { b.pop_back(); }), Errc::malformed);
  EXPECT_EQ(verdict_on_bytes([](Bytes& b) { b.clear(); }), Errc::malformed);
  EXPECT_EQ(verdict_on_bytes([](Bytes& b) { b = encode(SetupRequest{}); }), Errc::malformed);
  EXPECT_EQ(verdict_on_bytes([](Bytes& b) { b[4] = 7; }), Errc::unsupported);
  EXPECT_EQ(verdict_on_bytes([](Bytes& b) { b[17] = 1; }), Errc::limit_exceeded);
}

TEST(EncryptedOracleInputTest, NothingIsSentOfAnInputThatIsNotFinite) {
  for (const float bad :
       {std::numeric_limits<float>::quiet_NaN(), std::numeric_limits<float>::infinity()}) {
    Hospital h{world(), 4, {64, 8}};
    Matrix x = random_matrix(48, 64, 1);
    x(47, 63) = bad;  // in the last tile
    EXPECT_EQ(errc_of(h.oracle.forward(site, x)), Errc::not_finite);
    EXPECT_EQ(errc_of(h.oracle.backward(site, x)), Errc::not_finite);
    EXPECT_TRUE(h.transport.requests.empty());
    EXPECT_EQ(h.oracle.bytes_up(), 0U);
  }
}

TEST(EncryptedOracleInputTest, OverflowOfTheRowScalesIsNotFinite) {
  model::BaseWeights base = world().base;
  for (float& value : base.at(site).values()) value *= 1e38F;
  const SmallModel large = with_weights(world(), base);
  Hospital h{large, 4, {16, 8}};
  Matrix dy{48, 16};
  dy(47, 15) = 1e30F;  // in the second tile
  EXPECT_EQ(errc_of(h.oracle.backward(site, dy)), Errc::not_finite);
  EXPECT_TRUE(h.transport.requests.empty());
}

TEST(EncryptedOracleInputTest, WrongShapesAndSitesAreRefusedBeforeSending) {
  RecordingTransport transport{world().service};
  EXPECT_EQ(forward_once(transport, random_matrix(47, 4, 1)).status.error().code, Errc::mismatch);
  EXPECT_EQ(forward_once(transport, random_matrix(48, 9, 1)).status.error().code,
            Errc::out_of_range);
  EXPECT_EQ(
      forward_once(transport, random_matrix(48, 4, 1), {2, LinearGroup::qkv}).status.error().code,
      Errc::out_of_range);
  SeededRandom random{4};
  EncryptedOracle oracle{setup(), transport, random, {0, 8}};
  EXPECT_EQ(oracle.forward(site, Matrix{48, 0}).error().code, Errc::out_of_range);
  EXPECT_EQ(oracle.backward({9, LinearGroup::qkv}, Matrix{48, 1}).error().code, Errc::out_of_range);
  EXPECT_EQ(oracle.backward(site, Matrix{40, 1}).error().code, Errc::mismatch);
  EXPECT_TRUE(transport.requests.empty());
}

TEST(EncryptedOracleRefreshTest, ReplacedMasksAreFetchedAndTheCallRepeated) {
  // The same model under other masks: the nonce is what tells them apart.
  RecordingTransport transport{serve(world(), {nonce_of(9)}).value()};
  SeededRandom random{4};
  EncryptedOracle oracle{setup(), transport, random, {8, 8}};
  const Matrix x = random_matrix(48, 4, 1);
  const auto y = oracle.forward(site, x);
  ASSERT_TRUE(y);
  ASSERT_EQ(transport.requests.size(), 3U);  // refused, setup, answered
  EXPECT_EQ(type_of(transport.requests[1]), MessageType::setup_request);
  // Encrypted anew under a fresh secret, not resent.
  EXPECT_FALSE(same_bytes(open_frame(*transport.requests[0])->body,
                          open_frame(*transport.requests[2])->body));
  ASSERT_TRUE(oracle.forward(site, x));
  EXPECT_EQ(transport.requests.size(), 4U);  // the new setup stays
}

TEST(EncryptedOracleRefreshTest, OtherWeightsBehindNewMasksAreAMismatch) {
  RecordingTransport transport{
      with_weights(world(), test::random_weights(world().config, 8), {nonce_of(9)}).service,
      [](std::size_t i, const SharedBytes& reply) -> Result<SharedBytes> {
        if (i > 0) return reply;
        return error_frame({Errc::stale, "masks replaced"});
      }};
  const Outcome outcome = forward_once(transport);
  ASSERT_EQ(errc_of(outcome.status), Errc::mismatch);
  EXPECT_EQ(outcome.exchanges, 2U);
}

TEST(EncryptedOracleRefreshTest, MasksThatNeverLastEndTheCall) {
  const auto stale = [](const SharedBytes&) {
    return error_frame({Errc::stale, "masks replaced"});
  };
  RecordingTransport transport{world().service, changing(MessageType::product_reply, stale)};
  const Outcome outcome = forward_once(transport);
  ASSERT_EQ(errc_of(outcome.status), Errc::stale);
  EXPECT_EQ(outcome.exchanges, 2U * EncryptedOracle::max_refreshes + 1);
}

}  // namespace encrypted_oracle_failures_test
}  // namespace hippocrypt::protocol
