// What a hospital's oracle does about a blind server that lies, or keeps its masks for too long.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <fstream>
#include <mutex>
#include <utility>

#include "base/file.hpp"
#include "federation/protocol/client/check_key_file.hpp"
#include "federation/protocol/client/hint_store.hpp"
#include "federation/protocol/core/hint_packing.hpp"
#include "federation/protocol/core/setup_layout.hpp"
#include "tests/protocol/small_world.hpp"
#include "tests/support/golden_bytes.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::protocol {
namespace lying_server_test {

using testing::HasSubstr;

constexpr LinearSite site{1, LinearGroup::attention_out};
constexpr std::size_t site_index = 5;

/// A real server whose replies pass through `lie`.
struct LyingLine final : ProductTransport {
  Result<SharedBytes> exchange(SharedBytes request) override {
    const std::scoped_lock lock{mutex};
    sizes.insert(request->size());
    const SharedBytes truth = service->answer(*request);
    Bytes reply{truth->begin(), truth->end()};
    if (lie && open_frame(reply)->type == lies_in) lie(reply);
    return SharedBytes{std::move(reply)};
  }
  std::string server_name(std::uint32_t) const override { return "the blind server gpu-7"; }
  std::uint64_t connections() const override { return connected; }

  std::shared_ptr<const FrameService> service;
  MessageType lies_in = MessageType::product_reply;
  std::function<void(Bytes&)> lie;
  std::multiset<std::size_t> sizes;
  std::uint64_t connected = 1;
  std::mutex mutex;
};

/// Multiplies honestly, but states another setup.
class ForgedSetup final : public FrameService {
 public:
  ForgedSetup(std::shared_ptr<const FrameService> honest, SetupReply table, Bytes body)
      : honest_{std::move(honest)}, table_{std::move(table)}, body_{std::move(body)} {}
  void answer_all(std::span<const ByteView> requests,
                  const Deliver& deliver) const noexcept override {
    honest_->answer_all(
        requests, [&](std::size_t i, const SharedBytes& truth) { deliver(i, forged(truth)); });
  }

 private:
  SharedBytes forged(const SharedBytes& truth) const {
    const SetupLayout whole = lay_out_setup(table_.sites, 1024);
    if (type_of(truth) == MessageType::setup_reply) return SharedBytes{encode(table_, body_)};
    if (type_of(truth) == MessageType::setup_table) {
      return forged_frame<SetupTable>(truth, [&](SetupTable& table, Bytes& body) {
        table.sites = table_.sites;
        const SetupLayout layout = lay_out_table(table.sites);
        for (std::size_t i = 0; i < layout.sites.size(); ++i)
          std::ranges::copy(whole.sites[i].row_scales.of(body_),
                            &body[layout.sites[i].row_scales.offset]);
      });
    }
    if (type_of(truth) != MessageType::hint_reply) return truth;
    return forged_frame<HintReply>(truth, [&](HintReply& reply, Bytes& body) {
      const SiteLayout& site =
          whole.sites[reply.ids.block * model::linear_group_count + reply.ids.group];
      const bool is_forward = reply.ids.direction == Direction::forward;
      const ByteView hints = (is_forward ? site.forward_hints : site.backward_hints).of(body_);
      pack_hints(
          {reinterpret_cast<const std::uint32_t*>(hints.data()) + reply.first_word, reply.words},
          body);
    });
  }

  std::shared_ptr<const FrameService> honest_;
  SetupReply table_;
  Bytes body_;
};

template <class T>
std::string error_of(const Result<T>& result) {
  return result ? "no error" : to_string(result.error());
}

class LyingServerTest : public testing::Test {
 protected:
  LyingServerTest() {
    line.service = small.service;
    options.check_key = key;
  }
  std::shared_ptr<const ServerSetup> setup() {
    return ServerSetup::fetch(line, small.params, small.config, keeper).value();
  }
  EncryptedOracle oracle() { return {setup(), line, random, options}; }
  void keep_hints(std::uint64_t bytes) {
    keeper = std::make_shared<HintStore>(HintStore::Options{folder.path(), bytes});
  }
  /// The server states another setup, with hashes that agree with it.
  void forge(const std::function<void(SiteEntry&, const SiteLayout&, Bytes&)>& change,
             const crypto::MaskNonce& nonce = test::sample_nonce()) {
    const auto honest = serve(small, {nonce}).value();
    const FrameView frame = open_frame(*honest->setup().frame().value()).value();
    SetupReply table = decode<SetupReply>(frame).value();
    Bytes body{frame.body.begin(), frame.body.end()};
    const SiteLayout layout = lay_out_setup(table.sites, 1024).sites[site_index];
    change(table.sites[site_index], layout, body);
    table.sites[site_index].backward_sha256 = sha256(layout.backward_hints.of(body));
    table.sites[site_index].forward_sha256 = sha256(layout.forward_hints.of(body));
    line.service = std::make_shared<ForgedSetup>(honest, table, std::move(body));
  }
  static void wrong_scale(SiteEntry&, const SiteLayout& layout, Bytes& body) {
    body[layout.row_scales.offset + 7] = 0x7e;
  }
  static void wrong_hint(SiteEntry&, const SiteLayout& layout, Bytes& body) {
    body[layout.backward_hints.offset] ^= 1;
  }
  /// Changes the lowest bit of every value in the last row.
  static void whisper(Bytes& reply) {
    for (std::size_t t = 1; t <= 64; ++t) reply[reply.size() - 2 * t] ^= 1;
  }
  /// Has three products under way at once, with hints that are not stored.
  Status pending_products() {
    keep_hints(0);
    auto hospital = oracle();
    hospital.hold_hints(true);
    return hospital.run_whole([&]() -> Status {
      std::array<model::LinearOracle::PendingProduct, 3> pending;
      for (auto& one : pending) one = hospital.start_forward(site, random_matrix(48, 64, 1));
      for (const auto& one : pending) HIPPOCRYPT_TRY_VOID(one([](std::size_t, MatrixView) {}));
      return {};
    });
  }
  std::filesystem::path count_file() const {
    return folder.path() / (to_hex(test::sample_nonce()) + ".tiles");
  }

  const SmallModel small = test::make_small_model();
  SeededRandom seeded{1};
  SystemRandom random;
  const std::shared_ptr<const CheckKey> key = std::make_shared<CheckKey>(
      CheckKey::draw(test_support::frozen_as(small.config, small.base, {}), small.config->blocks,
                     seeded, 2)
          .value());
  const Matrix x = random_matrix(48, 100, 1);
  TemporaryFolder folder;
  std::shared_ptr<HintKeeper> keeper;
  LyingLine line;
  EncryptedOracle::Options options{.capacity_tokens = 128, .tile_tokens = 64, .threads = 2};
};

TEST_F(LyingServerTest, AnHonestServerPassesWithKeptAndStreamedHintsAndAnyTiles) {
  for (const std::uint64_t kept : {0U, 1U << 30}) {
    keep_hints(kept);
    EXPECT_TRUE(key->check(*setup(), line));
    for (const std::size_t tile : {3U, 64U, 333U}) {
      options.tile_tokens = tile;
      auto hospital = oracle();
      constexpr LinearSite wide{0, LinearGroup::gate_up};
      EXPECT_EQ(error_of(hospital.backward(wide, hospital.forward(wide, x).value())), "no error");
    }
  }
}

TEST_F(LyingServerTest, ForgedScalesNormsAndHintsAreNamed) {
  forge(wrong_scale);
  EXPECT_THAT(error_of(key->check(*setup(), line)),
              HasSubstr("gpu-7 sent wrong row scales for attention_out of layer 1"));
  forge([](SiteEntry& entry, const SiteLayout&, Bytes&) { entry.forward_bounds.max_l2 /= 4; });
  EXPECT_THAT(error_of(key->check(*setup(), line)), HasSubstr("gpu-7 sent wrong row norms"));
  forge(wrong_hint);
  keep_hints(1U << 30);
  EXPECT_THAT(error_of(key->check(*setup(), line)), HasSubstr("gpu-7 sent wrong hints"));
  keep_hints(0);
  EXPECT_THAT(error_of(oracle().backward(site, x)), HasSubstr("gpu-7 sent wrong hints"));
}

TEST_F(LyingServerTest, NewMasksBringNoNewScales) {
  auto hospital = oracle();
  forge(wrong_scale, {1});
  EXPECT_THAT(error_of(hospital.forward(site, x)), HasSubstr("wrong row scales"));
}

TEST_F(LyingServerTest, AServerThatIsCaughtGetsNothingMore) {
  line.lie = [](Bytes& reply) { reply.back() ^= 0x40; };
  for (const std::uint64_t kept : {0U, 1U << 30}) {
    keep_hints(kept);
    auto hospital = oracle();
    EXPECT_THAT(error_of(hospital.forward(site, x)), HasSubstr("gpu-7 sent a wrong product"));
    line.sizes.clear();
    EXPECT_EQ(hospital.backward(site, x).error().code, Errc::tampered);
    EXPECT_FALSE(hospital.verdict());
    EXPECT_TRUE(line.sizes.empty());
  }
  options.check_key = nullptr;
  EXPECT_TRUE(oracle().forward(site, x)) << "without a key the lie is believed";
}

TEST_F(LyingServerTest, ALieBelowTheNoiseFailsTheStepEvenInItsLastProduct) {
  line.lie = whisper;
  EXPECT_THAT(error_of(oracle().forward(site, x)), HasSubstr("fails the exact check"));
  auto hospital = oracle();
  const Status step = hospital.run_whole([&] {
    EXPECT_TRUE(hospital.forward(site, x));
    return Status{};
  });
  EXPECT_THAT(error_of(step), HasSubstr("gpu-7 sent an answer that fails the exact check"));
}

TEST_F(LyingServerTest, PendingProductsShareOneDownloadAndSurviveNewMasks) {
  int downloads = 0;
  line.lies_in = MessageType::hint_reply;
  line.lie = [&](Bytes&) { ++downloads; };
  EXPECT_EQ(error_of(pending_products()), "no error");
  EXPECT_EQ(downloads, 1);
  line.service = deploy(small, 2).value();
  EXPECT_EQ(error_of(pending_products()), "no error");
}

TEST_F(LyingServerTest, PendingProductsGetEveryCheck) {
  for (int liar = 0; liar < 3; ++liar) {
    line.lie = [liar, replies = 0](Bytes& reply) mutable {
      if (replies++ == liar) whisper(reply);
    };
    EXPECT_THAT(error_of(pending_products()), HasSubstr("fails the exact check"));
  }
  line.lie = [](Bytes& reply) { reply.back() ^= 0x40; };
  EXPECT_THAT(error_of(pending_products()), HasSubstr("sent a wrong product"));
  line.lies_in = MessageType::hint_reply;
  line.lie = [](Bytes& reply) { reply[reply.size() / 2] ^= 1; };
  EXPECT_THAT(error_of(pending_products()), HasSubstr("sent wrong hints")) << "with a wrong hash";
  line.lie = {};
  forge([](SiteEntry&, const SiteLayout& layout, Bytes& body) {
    body[layout.forward_hints.offset] ^= 1;
  });
  EXPECT_THAT(error_of(pending_products()), HasSubstr("sent wrong hints"));
}

TEST_F(LyingServerTest, TheExactCheckCannotBeDodged) {
  line.lies_in = MessageType::low_bits_reply;
  options.tile_tokens = 3;  // several questions, the first in the middle of the product
  for (const Errc excuse : {Errc::stale, Errc::unavailable, Errc::unsupported}) {
    line.lie = [excuse](Bytes& reply) {
      const SharedBytes refusal = error_frame({excuse, "not now"});
      reply.assign(refusal->begin(), refusal->end());
    };
    EXPECT_FALSE(oracle().forward(site, x));
  }
  line.lie = [](Bytes& reply) {
    LowBitsReply shorter = decode<LowBitsReply>(*open_frame(reply)).value();
    shorter.rows = 1;
    reply = encode(shorter, Bytes(shorter.body_bytes()));
  };
  EXPECT_THAT(error_of(oracle().forward(site, x)), HasSubstr("fails the exact check"));
}

TEST_F(LyingServerTest, AStepSendsTheSameMessagesAfterAValueThatIsNotFinite) {
  auto hospital = oracle();
  const auto step = [&](const Matrix& input) {
    line.sizes.clear();
    return hospital.run_whole([&]() -> Status {
      HIPPOCRYPT_TRY_VOID(hospital.forward(site, input));
      HIPPOCRYPT_TRY_VOID(hospital.backward(site, input));
      HIPPOCRYPT_TRY_VOID(hospital.forward(site, x));
      return {};
    });
  };
  Matrix overflowed = x;
  overflowed(3, 5) = std::numeric_limits<float>::infinity();
  EXPECT_TRUE(step(overflowed));
  const auto sizes = line.sizes;
  EXPECT_TRUE(step(x));
  EXPECT_EQ(line.sizes, sizes);
  EXPECT_EQ(sizes.size(), 9U);
}

TEST_F(LyingServerTest, MasksThatAreReplacedInTheMiddleOfAProductRaiseNoAlarm) {
  line.service = deploy(small, 3).value();
  options.tiles_in_flight = 1;
  auto hospital = oracle();
  for (int i = 0; i < 5; ++i) EXPECT_EQ(error_of(hospital.forward(site, x)), "no error");
}

TEST_F(LyingServerTest, TheHospitalCountsTilesAcrossRestartsAndGoesOnWithNewMasks) {
  keep_hints(1U << 30);
  std::ofstream{count_file()} << (1 << 20) - 4;
  EXPECT_TRUE(oracle().forward(site, x));
  EXPECT_TRUE(oracle().forward(site, x));
  auto hospital = oracle();
  EXPECT_THAT(error_of(hospital.forward(site, x)),
              HasSubstr("gpu-7 has not replaced its masks after 1048576 tiles"));
  EXPECT_EQ(hospital.bytes_up(), 0U);
  forge([](SiteEntry&, const SiteLayout&, Bytes&) {}, {1});
  EXPECT_TRUE(hospital.forward(site, x));
  line.service = small.service;
  EXPECT_FALSE(hospital.forward(site, x)) << "the old masks stay used up";
}

TEST_F(LyingServerTest, TilesAreOnDiskBeforeTheyAreSent) {
  keep_hints(1U << 30);
  auto hospital = oracle();
  line.lie = [&](Bytes&) { EXPECT_EQ(read_text_file(count_file(), 64).value(), "256\n"); };
  EXPECT_TRUE(hospital.forward(site, x));
  std::ofstream{count_file()} << "many";
  EXPECT_THAT(error_of(oracle().forward(site, x)), HasSubstr("does not hold a number of tiles"));
}

TEST_F(LyingServerTest, PadsAreDroppedAtAReconnect) {
  options.pad_bytes = 1U << 24;
  options.tile_tokens = 300;
  auto hospital = oracle();
  for (int i = 0; i < 3; ++i) {
    EXPECT_TRUE(hospital.forward(site, x) && hospital.backward(site, x));
    hospital.pads()->wait_until_full();
  }
  EXPECT_GT(hospital.pads()->counts().used, 0U);
  ++line.connected;
  EXPECT_TRUE(hospital.forward(site, x));
  EXPECT_EQ(hospital.pads()->counts().used, 0U);
}

TEST_F(LyingServerTest, AKeyComesBackFromItsFileAndDamageIsNotBlamedOnTheServer) {
  namespace fs = std::filesystem;
  const fs::path path = folder.path() / check_key_name;
  const auto load = [&] { return load_check_key(path, small.config, small.fingerprint); };
  ASSERT_TRUE(save_check_key(path, *key, {}));
  EXPECT_THAT(error_of(load()), HasSubstr("belongs to another model"));
  ASSERT_TRUE(save_check_key(path, *key, small.fingerprint));
  EXPECT_EQ(fs::status(path).permissions(), fs::perms::owner_read | fs::perms::owner_write);
  options.check_key = std::make_shared<CheckKey>(load().value());
  EXPECT_TRUE(options.check_key->check(*setup(), line));
  EXPECT_TRUE(oracle().backward(site, x));
  Bytes bytes = read_file(path, 1 << 24).value();
  bytes[500] ^= 1;
  ASSERT_TRUE(write_file_atomically(path, bytes));
  EXPECT_THAT(error_of(load()), HasSubstr("is damaged"));
  bytes[4] = 3;
  ASSERT_TRUE(write_file_atomically(path, bytes));
  EXPECT_THAT(error_of(load()), HasSubstr("has version 3, but this program reads"));
  fs::resize_file(path, 10);
  EXPECT_THAT(error_of(load()), HasSubstr("is damaged"));
}

TEST_F(LyingServerTest, AKeyOfVersionOneLosesItsEntryForTheHead) {
  const auto path = folder.path() / check_key_name;
  ASSERT_TRUE(save_check_key(path, *key, small.fingerprint));
  Bytes bytes = read_file(path, 1 << 24).value();
  bytes[4] = 1;
  // The head's hash of scales takes the place of the checksum. Two norms and the vectors follow.
  bytes.resize(bytes.size() + 16 + 4 * crypto::CheckVectors::word_count(32, 48));
  bytes.append_range(sha256(bytes));
  ASSERT_TRUE(write_file_atomically(path, bytes));
  const CheckKey loaded = load_check_key(path, small.config, small.fingerprint).value();
  EXPECT_EQ(loaded.entries.size(), key->entries.size());
  EXPECT_TRUE(loaded.check(*setup(), line));
}

TEST_F(LyingServerTest, TheKeysFileHasItsGoldenBytes) {
  Matrix weights{2, 1};
  weights(0, 0) = 1;
  weights(1, 0) = -0.5F;
  const model::BaseWeights base{{{weights, weights, weights, weights}}};
  const auto one_layer = model::ModelConfig::create({2, 2, 1, 1, 1, 2, 2, 2}).value();
  SeededRandom fixed{2};
  const auto path = folder.path() / check_key_name;
  ASSERT_TRUE(save_check_key(
      path, CheckKey::draw(test_support::frozen_as(one_layer, base, {}), 1, fixed, 1).value(),
      {7}));
  test_support::expect_golden(
      in_source("tests/protocol/golden/check_key.v") + std::to_string(check_key_version) + ".txt",
      {{check_key_name, read_file(path, 1 << 20).value()}});
}

}  // namespace lying_server_test
}  // namespace hippocrypt::protocol
