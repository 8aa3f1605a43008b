#include "federation/protocol/client/server_setup.hpp"

#include <gtest/gtest.h>

#include <cstring>
#include <limits>

#include "federation/protocol/core/setup_layout.hpp"
#include "tests/protocol/small_world.hpp"

namespace hippocrypt::protocol {
namespace server_setup_test {

Result<std::shared_ptr<ServerSetup>> parse(SharedBytes frame) {
  return setup_from(std::move(frame), world().params, world().config);
}

std::optional<Errc> failure(Bytes frame) { return errc_of(parse(SharedBytes{std::move(frame)})); }

/// A copy of the true frame.
Bytes world_frame() {
  const SharedBytes frame = world().service->setup().frame().value();
  return {frame->begin(), frame->end()};
}

/// Of the true frame with a change; the hashes are made to fit again, as a hostile server would.
std::optional<Errc> failure_with(const Forgery<SetupReply>& change) {
  const auto forge = [&](SetupReply& reply, Bytes& body) {
    const SetupLayout layout = lay_out_setup(reply.sites, world().params.ring_dim());
    change(reply, body);
    for (std::size_t i = 0; body.size() == layout.body_bytes && i < reply.sites.size(); ++i) {
      reply.sites[i].forward_sha256 = sha256(layout.sites[i].forward_hints.of(body));
      reply.sites[i].backward_sha256 = sha256(layout.sites[i].backward_hints.of(body));
    }
  };
  return errc_of(parse(forged_frame<SetupReply>(world().service->setup().frame().value(), forge)));
}

TEST(ServerSetupTest, ViewsScalesAndHintsInPlace) {
  const SmallModel& m = world();
  const SharedBytes frame = m.service->setup().frame().value();
  const auto setup = setup_from(frame, m.params, m.config).value();
  const auto inside = [&](const void* from, std::size_t size_bytes) {
    const auto* const first = static_cast<const std::uint8_t*>(from);
    return first >= frame->data() && first + size_bytes <= frame->data() + frame->size();
  };
  EXPECT_EQ(setup->model_fingerprint(), m.fingerprint);
  EXPECT_EQ(setup->mask_nonce({0, LinearGroup::qkv}), test::sample_nonce());
  EXPECT_EQ(setup->params().fingerprint(), m.params.fingerprint());
  for (std::uint32_t block = 0; block < 2; ++block) {
    for (std::uint8_t g = 0; g < model::linear_group_count; ++g) {
      const LinearSite site{block, static_cast<LinearGroup>(g)};
      ASSERT_TRUE(setup->contains(site));
      const ServerSite& known = setup->at(site);
      const auto quantized = model::quantize_rows(m.base.at(site)).value();
      EXPECT_EQ(std::vector<float>(known.row_scale.begin(), known.row_scale.end()),
                quantized.row_scale);
      EXPECT_EQ(known.forward.outputs, quantized.rows);
      EXPECT_EQ(known.forward.inputs, quantized.cols);
      EXPECT_EQ(known.backward.outputs, quantized.cols);
      EXPECT_EQ(known.backward.inputs, quantized.rows);
      EXPECT_EQ(known.forward.hints.count(), quantized.rows);
      EXPECT_EQ(known.backward.hints.count(), quantized.cols);
      EXPECT_TRUE(inside(known.row_scale.data(), known.row_scale.size_bytes()));
      for (const auto words : {known.forward.hints.words(), known.backward.hints.words()}) {
        EXPECT_TRUE(inside(words.data(), words.size_bytes()));
      }
    }
  }
  EXPECT_FALSE(setup->contains({2, LinearGroup::qkv}));
  EXPECT_FALSE(setup->contains({0, LinearGroup{4}}));
}

TEST(ServerSetupTest, MakesTheMasksItselfAndEnoughOfThem) {
  const SmallModel& m = world();
  const auto setup = setup_from(m.service->setup().frame().value(), m.params, m.config).value();
  const auto wanted = crypto::make_masks(m.params, m.fingerprint, test::sample_nonce(), 80);
  EXPECT_EQ(setup->masks({{0, LinearGroup::qkv}, Direction::backward}).count(),
            80U);  // gate and up have 80 rows, which backward reads
  const auto got = setup->masks({{0, LinearGroup::qkv}, Direction::backward}).words(),
             want = wanted.view().words();
  EXPECT_TRUE(std::equal(got.begin(), got.end(), want.begin(), want.end()));
}

TEST(ServerSetupTest, KeepsTheFrameAlive) {
  auto frame = std::make_shared<const Bytes>(world_frame());
  const std::weak_ptr<const Bytes> watch = frame;
  auto setup = setup_from(std::move(frame), world().params, world().config).value();
  EXPECT_FALSE(watch.expired());
  setup.reset();
  EXPECT_TRUE(watch.expired());
}

TEST(ServerSetupTest, BoundsAreTheNormsOfTheInt8Rows) {
  const SmallModel& m = world();
  const auto setup = setup_from(m.service->setup().frame().value(), m.params, m.config).value();
  const LinearSite site{1, LinearGroup::down};
  const auto q = model::quantize_rows(m.base.at(site)).value();
  for (const Direction direction : {Direction::forward, Direction::backward}) {
    const bool forward = direction == Direction::forward;
    std::vector<double> squares(forward ? q.rows : q.cols), sums(squares.size());
    for (std::size_t i = 0; i < q.values.size(); ++i) {
      const std::size_t row = forward ? i / q.cols : i % q.cols;
      squares[row] += q.values[i] * q.values[i];
      sums[row] += std::abs(q.values[i]);
    }
    const crypto::RowNormBounds bounds = setup->product({site, direction}).bounds;
    EXPECT_EQ(bounds.max_l2, std::sqrt(std::ranges::max(squares)));
    EXPECT_EQ(bounds.max_l1, std::ranges::max(sums));
  }
}

TEST(ServerSetupTest, RefusesOtherParameters) {
  const auto other = crypto::Params::named("rlwe2048").value();
  EXPECT_EQ(errc_of(setup_from(world().service->setup().frame().value(), other, world().config)),
            Errc::mismatch);
  EXPECT_EQ(failure_with([](SetupReply& r, Bytes&) { r.params_fingerprint[0] ^= 1; }),
            Errc::mismatch);
  EXPECT_EQ(failure_with([](SetupReply& r, Bytes&) { r.params_name = "other"; }), Errc::mismatch);
}

TEST(ServerSetupTest, RefusesAnotherModelsSites) {
  const auto other = model::ModelConfig::create(test::odd_literal()).value();
  EXPECT_EQ(errc_of(setup_from(world().service->setup().frame().value(), world().params, other)),
            Errc::mismatch);
  EXPECT_EQ(failure_with([](SetupReply& r, Bytes&) { r.sites.pop_back(); }), Errc::mismatch);
  EXPECT_EQ(failure_with([](SetupReply& r, Bytes&) { std::swap(r.sites[0], r.sites[1]); }),
            Errc::mismatch);
  EXPECT_EQ(failure_with([](SetupReply& r, Bytes&) { r.sites[4].block = 0; }), Errc::mismatch);
  EXPECT_EQ(failure_with([](SetupReply& r, Bytes&) { r.sites[3].in += 1; }), Errc::mismatch);
}

TEST(ServerSetupTest, RefusesImpossibleNorms) {
  EXPECT_EQ(failure_with([](SetupReply& r, Bytes&) { r.sites[0].forward_bounds.max_l2 = 1e6; }),
            Errc::out_of_range);
}

TEST(ServerSetupTest, RefusesBodiesOfTheWrongLength) {
  EXPECT_EQ(failure_with([](SetupReply&, Bytes& body) { body.pop_back(); }), Errc::malformed);
  EXPECT_EQ(failure_with([](SetupReply&, Bytes& body) { body.push_back(0); }), Errc::malformed);
  EXPECT_EQ(failure_with([](SetupReply&, Bytes& body) { body.clear(); }), Errc::malformed);
}

TEST(ServerSetupTest, RefusesHintsThatDoNotHaveTheirHash) {
  Bytes frame = world_frame();
  frame[frame.size() - 1000] ^= 1;
  EXPECT_EQ(failure(frame), Errc::mismatch);
}

TEST(ServerSetupTest, RefusesHintsAboveTheModulus) {
  for (const std::uint32_t word : {crypto::modulus_q, ~std::uint32_t{0}}) {
    for (const bool forward : {true, false}) {
      const auto change = [&](SetupReply& r, Bytes& body) {
        const SiteLayout site = lay_out_setup(r.sites, world().params.ring_dim()).sites[5];
        const BodyRange range = forward ? site.forward_hints : site.backward_hints;
        std::memcpy(body.data() + range.offset + 4000, &word, sizeof(word));
      };
      EXPECT_EQ(failure_with(change), Errc::malformed);
    }
  }
}

TEST(ServerSetupTest, RefusesScalesThatAreNone) {
  for (const float scale :
       {-1.0F, std::numeric_limits<float>::infinity(), std::numeric_limits<float>::quiet_NaN()}) {
    const auto change = [&](SetupReply& r, Bytes& body) {
      const SetupLayout layout = lay_out_setup(r.sites, world().params.ring_dim());
      std::memcpy(body.data() + layout.sites[7].row_scales.offset, &scale, sizeof(scale));
    };
    EXPECT_EQ(failure_with(change), Errc::malformed);
  }
}

TEST(ServerSetupTest, RefusesTruncatedAndForeignFrames) {
  const Bytes frame = world_frame();
  for (const std::size_t size :
       {std::size_t{0}, std::size_t{19}, std::size_t{300}, frame.size() / 2, frame.size() - 1}) {
    EXPECT_EQ(failure(Bytes(frame.begin(), frame.begin() + static_cast<std::ptrdiff_t>(size))),
              Errc::malformed);
  }
  EXPECT_EQ(failure(encode(
                SetupRequest{world().params.fingerprint(), world().config.fingerprint(), {}, 0})),
            Errc::malformed);
  Bytes changed = frame;
  changed[4] = 9;
  EXPECT_EQ(failure(changed), Errc::unsupported);
  changed = frame;
  changed[10] = 0xff;  // the envelope claims 16 MiB
  EXPECT_EQ(failure(changed), Errc::limit_exceeded);
}

Result<std::shared_ptr<ServerSetup>> parse_table(const Forgery<SetupTable>& change) {
  const SharedBytes reply = world().service->answer(encode(
      SetupRequest{world().params.fingerprint(), world().config.fingerprint(), {}, 0, false}));
  return parse(forged_frame(reply, change));
}

TEST(ServerSetupTableTest, SaysWhatTheSetupSaysWithoutHints) {
  const auto whole = setup();
  const auto table = parse_table([](SetupTable&, Bytes&) {}).value();
  EXPECT_EQ(table->model_fingerprint(), whole->model_fingerprint());
  ASSERT_EQ(table->sites().size(), whole->sites().size());
  for (std::size_t i = 0; i < whole->sites().size(); ++i) {
    const ServerSite &got = table->sites()[i], &want = whole->sites()[i];
    EXPECT_EQ(got.id, want.id);
    EXPECT_EQ(table->mask_nonce(got.id), whole->mask_nonce(got.id));
    EXPECT_EQ(table->masks({got.id, Direction::backward}).count(),
              whole->masks({got.id, Direction::backward}).count());
    EXPECT_TRUE(std::equal(got.row_scale.begin(), got.row_scale.end(), want.row_scale.begin(),
                           want.row_scale.end()));
    for (const Direction direction : {Direction::forward, Direction::backward}) {
      const SiteProduct &g = got.product(direction), &w = want.product(direction);
      EXPECT_EQ(g.outputs, w.outputs);
      EXPECT_EQ(g.inputs, w.inputs);
      EXPECT_EQ(g.bounds.max_l2, w.bounds.max_l2);
      EXPECT_EQ(g.hint_sha256, w.hint_sha256);
      EXPECT_FALSE(g.has_hints());
      EXPECT_TRUE(w.has_hints());
      EXPECT_TRUE(check_hints(g, w.hints.words()));
    }
  }
}

TEST(ServerSetupTableTest, RefusesWhatParseRefuses) {
  const auto refused = [](const Forgery<SetupTable>& change) {
    return errc_of(parse_table(change));
  };
  EXPECT_EQ(refused([](SetupTable& t, Bytes&) { t.params_name = "other"; }), Errc::mismatch);
  EXPECT_EQ(refused([](SetupTable& t, Bytes&) { std::swap(t.sites[0], t.sites[4]); }),
            Errc::mismatch);
  EXPECT_EQ(refused([](SetupTable&, Bytes& body) { body.push_back(0); }), Errc::malformed);
  EXPECT_EQ(refused([](SetupTable&, Bytes& body) { std::fill_n(body.begin(), 4, 0xff); }),
            Errc::malformed);
}

TEST(CheckHintsTest, TellsWrongWordsFromWrongHashes) {
  const auto whole = setup();
  const SiteProduct& product = whole->sites()[3].backward;
  std::vector<std::uint32_t> words(product.hints.words().begin(), product.hints.words().end());
  EXPECT_TRUE(check_hints(product, words));
  words[77] ^= 1;
  EXPECT_EQ(check_hints(product, words).error().code, Errc::mismatch);
  words[77] = crypto::modulus_q;
  EXPECT_EQ(check_hints(product, words).error().code, Errc::malformed);
}

TEST(ServerSetupFetchTest, AsksTheServerOnce) {
  RecordingTransport transport{world().service};
  const auto setup = ServerSetup::fetch(transport, world().params, world().config);
  ASSERT_TRUE(setup);
  EXPECT_EQ((*setup)->model_fingerprint(), world().fingerprint);
  EXPECT_EQ(transport.requests.size(), 1U);
}

TEST(ServerSetupFetchTest, PassesOnRefusalsAndFailures) {
  RecordingTransport transport{world().service};
  const auto other = crypto::Params::named("rlwe2048").value();
  EXPECT_EQ(errc_of(ServerSetup::fetch(transport, other, world().config)), Errc::mismatch);
  RecordingTransport dead{world().service, failing({Errc::unavailable, "unplugged"})};
  EXPECT_EQ(errc_of(ServerSetup::fetch(dead, world().params, world().config)), Errc::unavailable);
}

}  // namespace server_setup_test
}  // namespace hippocrypt::protocol
