// The output head at the blind server: products, traffic, and what a hostile setup says about it.

#include <gtest/gtest.h>

#include <cmath>

#include "crypto/core/noise.hpp"
#include "federation/protocol/core/setup_layout.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/linear/residual_oracle.hpp"
#include "model/transformer/head.hpp"
#include "tests/protocol/small_world.hpp"

namespace hippocrypt::protocol {
namespace blind_head_test {

using model::head_site;

constexpr std::size_t vocab = 77, hidden = 48;

SmallModel without_head(std::string_view params) {
  model::ModelLiteral literal = test::small_literal();
  literal.vocab = vocab;
  return test::make_small_model(params, literal);
}

SmallModel with_head(std::string_view params, const Serving& how = {}) {
  const SmallModel plain = without_head(params);
  model::BaseWeights base = plain.base;
  base.head = random_matrix(vocab, hidden, 3);
  for (float& value : base.head.values()) value *= 0.2F;
  return with_weights(plain, std::move(base), how);
}

const SmallModel& world() {
  static const SmallModel made = with_head("rlwe1024");
  return made;
}

/// How far an encrypted logit of token t may be from the int8 one: the worst noise over the token's
/// scale, and float roundings.
double noise_bound(const SmallModel& w, ConstMatrixView x, std::size_t t) {
  const auto q = model::quantize_rows(w.base.head).value();
  double max_l1 = 0, max_squares = 0, max_scale = 0, norm = 0, absolute = 0;
  for (std::size_t r = 0; r < q.rows; ++r) {
    double l1 = 0, squares = 0;
    for (std::size_t c = 0; c < q.cols; ++c) {
      const double value = q.values[r * q.cols + c];
      l1 += std::abs(value);
      squares += value * value;
    }
    max_l1 = std::max(max_l1, l1);
    max_squares = std::max(max_squares, squares);
    max_scale = std::max(max_scale, double{q.row_scale[r]});
  }
  for (std::size_t j = 0; j < x.rows(); ++j) {
    norm += double{x(j, t)} * double{x(j, t)};
    absolute += std::abs(double{x(j, t)});
  }
  const unsigned log_bound = w.params.tuniform_log_bound();
  const double scale =
      crypto::message_room(log_bound, max_l1) / (std::sqrt(max_squares) * std::sqrt(norm));
  const double noise = crypto::worst_noise(log_bound, max_l1) + crypto::rounding_slack;
  return max_scale * (noise / scale + 127 * absolute * 0x1p-18);
}

model::Batch batch_of(std::size_t tokens, std::size_t every) {
  model::Batch batch;
  for (std::uint32_t t = 0; t < tokens; ++t) {
    batch.tokens.push_back(t * 7 % vocab);
    batch.loss_weight.push_back(t % every == 0 && t + 1 < tokens ? 0.5F : 0.0F);
  }
  batch.sequences = {{0, tokens}};
  return batch;
}

TEST(BlindHeadTest, LogitsAreTheInt8OnesWithinTheNoiseBoundWholeOrInBlocks) {
  for (const char* params : {"rlwe1024", "rlwe2048"}) {
    const SmallModel w = with_head(params);
    auto plain = model::PlainInt8Oracle::create(w.base).value();
    const Matrix x = random_matrix(hidden, 37, 5);
    const Matrix want = plain.forward(head_site, x).value();
    for (const std::size_t capacity : {0U, 48U, 100U}) {
      Hospital h{w, capacity, {capacity, 16}};
      const Matrix whole = h.oracle.forward(head_site, x).value();
      Matrix joined{vocab, 37};
      std::vector<std::size_t> begins;
      ASSERT_TRUE(h.oracle.forward_blocks(head_site, x, [&](std::size_t begin, ConstMatrixView y) {
        begins.push_back(begin);
        for (std::size_t r = 0; r < vocab; ++r) {
          for (std::size_t c = 0; c < y.cols(); ++c) joined(r, begin + c) = y(r, c);
        }
        return Status{};
      }));
      EXPECT_EQ(begins, (std::vector<std::size_t>{0, 16, 32}));
      for (std::size_t t = 0; t < 37; ++t) {
        const double bound = noise_bound(w, x, t);
        for (std::size_t v = 0; v < vocab; ++v) {
          ASSERT_LE(std::abs(double{whole(v, t)} - double{want(v, t)}), bound);
          ASSERT_LE(std::abs(double{joined(v, t)} - double{want(v, t)}), bound);
        }
      }
    }
  }
}

// Logits within δ of each other give losses within 2δ, and probabilities that differ by at most
// e^(2δ) - 1 in all.
TEST(BlindHeadTest, LossesAndGradientsAreClose) {
  const SmallModel& w = world();
  const Matrix x = random_matrix(hidden, 20, 6);
  const model::Batch batch = batch_of(20, 2);
  auto plain = model::PlainInt8Oracle::create(w.base).value();
  Hospital h{w, 1, {32, 16}};
  Matrix da, db;
  const auto a =
      model::blind_head_loss<float>(plain, w.base.head, x, batch, {&da, nullptr}).value();
  const auto b =
      model::blind_head_loss<float>(h.oracle, w.base.head, x, batch, {&db, nullptr}).value();
  for (std::size_t t = 0; t < 20; ++t) {
    const double delta = noise_bound(w, x, t);
    EXPECT_LT(delta, 0.2);  // else the test says nothing
    EXPECT_LE(std::abs(double{a.nll[t]} - double{b.nll[t]}), 2 * delta + 1e-5);
    for (std::size_t j = 0; j < hidden; ++j) {
      double largest = 0;
      for (std::size_t v = 0; v < vocab; ++v) {
        largest = std::max(largest, std::abs(double{w.base.head(v, j)}));
      }
      const double bound = double{batch.loss_weight[t]} * largest * std::expm1(2 * delta) + 1e-5;
      EXPECT_LE(std::abs(double{da(j, t)} - double{db(j, t)}), bound);
    }
  }
}

TEST(BlindHeadTest, TrafficDoesNotDependOnTokensOrWeights) {
  const SmallModel& w = world();
  std::vector<std::vector<std::size_t>> sizes;
  for (const auto& [tokens, every] : {std::pair{1U, 1U}, {9U, 3U}, {40U, 50U}, {48U, 1U}}) {
    Hospital h{w, 1, {48, 16}};
    model::ResidualOracle oracle{h.oracle, model::ChannelResiduals{}, 1};  // as hospitals have it
    const Matrix x = random_matrix(hidden, tokens, 6);
    ASSERT_TRUE(model::blind_head_loss<float>(oracle, w.base.head, x, batch_of(tokens, every), {}));
    sizes.emplace_back();
    for (const SharedBytes& request : h.transport.requests) sizes.back().push_back(request->size());
    EXPECT_EQ(sizes.back(), sizes.front());
  }
  EXPECT_EQ(sizes.front().size(), 3U);
}

TEST(BlindHeadTest, WhenTheMasksAreReplacedTheBlocksGoOn) {
  const SmallModel& w = world();
  const auto stale_once = [](std::size_t i, const SharedBytes& reply) {
    return i == 2 ? error_frame({Errc::stale, "masks replaced"}) : reply;
  };
  Hospital h{w, 1, {.tile_tokens = 4, .tiles_in_flight = 1}, stale_once};
  std::vector<std::size_t> begins;
  ASSERT_TRUE(h.oracle.forward_blocks(head_site, random_matrix(hidden, 16, 6),
                                      [&](std::size_t begin, ConstMatrixView) {
                                        begins.push_back(begin);
                                        return Status{};
                                      }));
  EXPECT_EQ(begins, (std::vector<std::size_t>{0, 4, 8, 12}));
  EXPECT_EQ(h.transport.requests.size(), 6U);  // four tiles, one refused, one setup
}

TEST(BlindHeadTest, ASinksErrorEndsTheProduct) {
  Hospital h{world(), 1, {.tile_tokens = 4, .tiles_in_flight = 1}};
  const Status ended = h.oracle.forward_blocks(head_site, random_matrix(hidden, 16, 6),
                                               [](std::size_t, ConstMatrixView) -> Status {
                                                 return Error{Errc::cancelled, "enough"};
                                               });
  EXPECT_EQ(ended.error().code, Errc::cancelled);
  EXPECT_LE(h.transport.requests.size(), 2U);
  EXPECT_EQ(h.oracle.forward_blocks(head_site, Matrix{3, 3}, {}).error().code, Errc::mismatch);
  Matrix bad{hidden, 2};
  bad(0, 0) = NAN;
  EXPECT_EQ(h.oracle.forward_blocks(head_site, bad, {}).error().code, Errc::not_finite);
}

TEST(BlindHeadTest, OnlyItsForwardProductIsThere) {
  const SmallModel& w = world();
  Hospital h{w, 1, {.tile_tokens = 4}};
  EXPECT_EQ(h.oracle.backward(head_site, Matrix{vocab, 2}).error().code, Errc::unsupported);
  EXPECT_TRUE(h.transport.requests.empty());

  Hospital other{test::make_small_model(), 1, {.tile_tokens = 4}};
  EncryptedOracle& without = other.oracle;
  EXPECT_EQ(without.forward(head_site, Matrix{48, 2}).error().code, Errc::unsupported);
  EXPECT_EQ(without.forward_blocks(head_site, Matrix{48, 2}, {}).error().code, Errc::unsupported);
  EXPECT_EQ(without.forward({2, LinearGroup::head}, Matrix{48, 2}).error().code,
            Errc::out_of_range);
}

TEST(BlindHeadTest, TheServerRefusesOtherRequestsForIt) {
  const auto refusal = [](const SmallModel& m, std::uint32_t block, Direction direction,
                          std::uint32_t features) {
    const ProductRequest request{ids_of(m, {block, LinearGroup::head}, direction), features, 2};
    return refusal_of(*m.service, with_zero_body(request)).code;
  };
  EXPECT_EQ(refusal(world(), 0, Direction::backward, vocab), Errc::unsupported);
  EXPECT_EQ(refusal(world(), 1, Direction::forward, hidden), Errc::out_of_range);
  EXPECT_EQ(refusal(world(), 0, Direction::forward, 47), Errc::mismatch);
  EXPECT_EQ(refusal(test::make_small_model(), 0, Direction::forward, 48), Errc::out_of_range);
}

TEST(BlindHeadTest, TheScalarSchemeHasItToo) {
  const SmallModel w = with_head("rlwe1024", {.offer_scalar = true});
  Hospital h{w, 1, {.tile_tokens = 8, .scheme = Scheme::scalar}};
  auto plain = model::PlainInt8Oracle::create(w.base).value();
  const Matrix x = random_matrix(hidden, 3, 5);
  const Matrix want = plain.forward(head_site, x).value();
  const Matrix got = h.oracle.forward(head_site, x).value();
  for (std::size_t i = 0; i < got.size(); ++i) {
    EXPECT_NEAR(got.values()[i], want.values()[i], 0.05);
  }
}

TEST(BlindHeadTest, OfferingItChangesTheFingerprintAndAddsOneSite) {
  const SmallModel& w = world();
  EXPECT_NE(w.fingerprint, without_head("rlwe1024").fingerprint);
  const auto reply = envelope_of<SetupReply>(w.service->setup().frame().value());
  ASSERT_EQ(reply.sites.size(), 9U);
  EXPECT_EQ(reply.sites.back().backward_sha256, Hash256{});
  EXPECT_EQ(reply.sites.back().backward_bounds, SiteBounds{});
  EXPECT_EQ(setup(w)->masks({model::head_site, Direction::backward}).count(),
            80U);  // its 77 rows would not need as many
  SmallModel other = w;
  other.base.head = Matrix{vocab - 1, hidden};
  EXPECT_EQ(serve(other).error().code, Errc::mismatch);
}

TEST(BlindHeadTest, AHostileTableIsRefused) {
  const SmallModel& w = world();
  const auto refused = [&](const Forgery<SetupReply>& change) {
    return errc_of(
        setup_from(forged_frame(w.service->setup().frame().value(), change), w.params, w.config));
  };
  using Reply = SetupReply;
  EXPECT_EQ(refused([](Reply&, Bytes&) {}), std::nullopt);  // the true one is not
  EXPECT_EQ(refused([](Reply& r, Bytes&) { r.sites.back().out -= 1; }), Errc::mismatch);
  EXPECT_EQ(refused([](Reply& r, Bytes&) { r.sites.back().out = 1 << 20; }), Errc::mismatch);
  EXPECT_EQ(refused([](Reply& r, Bytes&) { r.sites.back().out = (1 << 20) + 1; }),
            Errc::out_of_range);
  EXPECT_EQ(refused([](Reply& r, Bytes&) { r.sites.back().in += 1; }), Errc::mismatch);
  EXPECT_EQ(refused([](Reply& r, Bytes&) { r.sites.back().block = 1; }), Errc::mismatch);
  EXPECT_EQ(refused([](Reply& r, Bytes&) { r.sites.back().group = 3; }), Errc::mismatch);
  EXPECT_EQ(refused([](Reply& r, Bytes&) { r.sites[0].group = head_group; }), Errc::out_of_range);
  EXPECT_EQ(refused([](Reply& r, Bytes&) { r.sites.push_back(r.sites.back()); }), Errc::mismatch);
  EXPECT_EQ(refused([](Reply& r, Bytes&) {
              r.sites.back().backward_bounds = {1, 1};
            }),
            Errc::out_of_range);
  EXPECT_EQ(refused([](Reply& r, Bytes&) { r.sites.pop_back(); }), Errc::malformed);
  EXPECT_EQ(refused([](Reply&, Bytes& b) { b.resize(b.size() - 64); }), Errc::malformed);
  EXPECT_EQ(refused([&](Reply& r, Bytes& b) {
              const SetupLayout layout = lay_out_setup(r.sites, w.params.ring_dim());
              std::fill_n(
                  b.begin() + static_cast<std::ptrdiff_t>(layout.sites.back().forward_hints.offset),
                  4, std::uint8_t{0xff});
            }),
            Errc::malformed);
}

}  // namespace blind_head_test
}  // namespace hippocrypt::protocol
