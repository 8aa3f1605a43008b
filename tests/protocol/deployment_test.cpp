#include "federation/protocol/server/deployment.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "federation/protocol/client/hint_store.hpp"
#include "tests/protocol/small_world.hpp"

namespace hippocrypt::protocol {
namespace {

/// A start reserves MaskBook::chunk tiles, and masks that are used up are replaced.
constexpr std::uint64_t many_tiles = 1'000'000;

auto start(const std::filesystem::path& cache) { return deploy(world(), many_tiles, cache); }

SharedBytes frame_of(const Deployment& server) { return server.service()->setup().frame().value(); }

Result<std::shared_ptr<Deployment>> start_forward(const std::filesystem::path& cache,
                                                  const WorkObserver& observer = {}) {
  static SystemRandom random;
  const Deployment::Options options{.params = world().params,
                                    .cache = cache,
                                    .tiles_per_nonce = many_tiles,
                                    .needed = NeededProducts::forward_only(false)};
  HIPPOCRYPT_TRY(std::shared_ptr<Deployment> made,
                 Deployment::create(world().config, frozen(world()), options, random, observer));
  return made;
}

constexpr std::size_t all_sites = 8;

TEST(DeploymentTest, WithoutACacheEveryStartHasItsOwnMasks) {
  const auto one = deploy(world()).value(), two = deploy(world()).value();
  EXPECT_EQ(one->prepared().found, 0U);
  EXPECT_FALSE(same_bytes(*frame_of(*one), *frame_of(*two)));
}

TEST(DeploymentTest, TheSecondStartServesTheFirstsHintsFromTheirFiles) {
  const TemporaryFolder folder;
  const auto one = start(folder.path()).value(), two = start(folder.path()).value();
  EXPECT_EQ(one->prepared().found, 0U);
  EXPECT_EQ(two->prepared().computed, 0U);
  EXPECT_TRUE(same_bytes(*frame_of(*one), *frame_of(*two)));
  EXPECT_EQ(hint_files(folder.path()).size(), 2 * all_sites);
}

TEST(DeploymentTest, AnInterruptedStartContinues) {
  const TemporaryFolder folder;
  int looks = 0;
  EXPECT_EQ(errc_of(start_forward(folder.path(), {{}, [&looks] { return ++looks == 3; }})),
            Errc::cancelled);
  EXPECT_EQ(hint_files(folder.path()).size(), 3U);
  const auto server = start_forward(folder.path()).value();
  EXPECT_GT(server->prepared().found, 0U);
  EXPECT_GT(server->prepared().computed, 0U);
  EXPECT_EQ(hint_files(folder.path()).size(), all_sites) << "inference needs no backward hints";
}

TEST(DeploymentTest, HintsThatWereNotPreparedAreMadeWhenAHospitalNeedsThem) {
  const TemporaryFolder folder, kept;
  const auto server = start_forward(folder.path()).value();
  InProcessTransport transport{server};
  const TileKind kind{{1, LinearGroup::down}, Direction::backward};
  const auto product = [&](const std::shared_ptr<const ServerSetup>& known) {
    SeededRandom random{1};
    EncryptedOracle oracle{known, transport, random, {8, 8}};
    return oracle.backward(kind.site, random_matrix(48, 8, 1)).value();
  };
  const auto streaming = fetch_setup(transport, world(), std::make_shared<NoHints>());
  EXPECT_EQ(streaming->product(kind).hint_sha256, Hash256{});
  const Matrix streamed = product(streaming);
  const auto storing =
      fetch_setup(transport, world(), std::make_shared<HintStore>(HintStore::Options{kept.path()}));
  EXPECT_TRUE(storing->product(kind).has_hints());
  EXPECT_TRUE(std::ranges::equal(product(storing).values(), streamed.values()));
  // A table without their hashes would make the hospital drop them.
  InProcessTransport restarted{start_forward(folder.path()).value()};
  EXPECT_EQ(fetch_setup(restarted, world(), std::make_shared<NoHints>())->product(kind).hint_sha256,
            storing->product(kind).hint_sha256);
}

TEST(DeploymentTest, AnyDamagedFileIsMadeAnew) {
  const TemporaryFolder folder;
  const auto answers = [&] {
    const auto server = start(folder.path()).value();
    InProcessTransport transport{server};
    SeededRandom random{1};
    EncryptedOracle oracle{fetch_setup(transport), transport, random, {8, 8}};
    const Matrix y = oracle.forward({0, LinearGroup::qkv}, random_matrix(48, 8, 1)).value();
    return std::pair{sha256(*frame_of(*server)), sha256(raw_bytes(y.values()))};
  };
  const auto wanted = answers();
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator{folder.path()}) {
    if (entry.path().stem() == "0-qkv-forward") files.push_back(entry.path());
  }
  ASSERT_GE(files.size(), 2U);
  for (const auto& file : files) {
    const auto size = std::filesystem::file_size(file);
    for (const std::size_t at : {std::size_t{0}, size - 1}) {
      damage(file, at);
      EXPECT_EQ(answers(), wanted) << file << ' ' << at;
    }
    std::filesystem::resize_file(file, 16);
    EXPECT_EQ(answers(), wanted) << file;
    EXPECT_EQ(std::filesystem::file_size(file), size);
  }
}

TEST(DeploymentTest, OtherWeightsHaveTheirOwnFiles) {
  const TemporaryFolder folder;
  ASSERT_TRUE(start(folder.path()));
  const SmallModel twin = with_weights(world(), test::random_weights(world().config, 99));
  EXPECT_EQ(deploy(twin, 1000, folder.path()).value()->prepared().found, 0U);
  EXPECT_EQ(hint_files(folder.path()).size(), 4 * all_sites);
}

TEST(DeploymentTest, ANewNonceComesAfterTheLastTileAndClientsGoOn) {
  const TemporaryFolder folder;
  for (const auto& cache : {std::filesystem::path{}, folder.path()}) {
    const auto server = deploy(world(), 5, cache).value();
    InProcessTransport transport{server};
    SeededRandom random{1};
    EncryptedOracle oracle{fetch_setup(transport), transport, random, {8, 8}};
    const Matrix x = random_matrix(48, 8, 1);
    std::vector<Hash256> setups;
    for (int i = 0; i < 12; ++i) {
      ASSERT_TRUE(oracle.forward({0, LinearGroup::qkv}, x)) << i;
      setups.push_back(sha256(*frame_of(*server)));
    }
    EXPECT_EQ(setups[0], setups[4]);
    EXPECT_NE(setups[4], setups[5]);
    EXPECT_EQ(setups[5], setups[9]);
    EXPECT_NE(setups[9], setups[10]);
    EXPECT_EQ(oracle.requests(), 12U + 2);
  }
  EXPECT_EQ(hint_files(folder.path()).size(), 2 * all_sites) << "hints of spent masks are removed";
}

TEST(DeploymentTest, RefusalsDoNotCount) {
  const auto server = deploy(world(), 1).value();
  const auto before = sha256(*frame_of(*server));
  for (int i = 0; i < 5; ++i) static_cast<void>(server->answer(as_bytes("nonsense")));
  EXPECT_EQ(sha256(*frame_of(*server)), before);
}

TEST(DeploymentTest, ACacheThatCannotBeWrittenIsAnError) {
  const TemporaryFolder folder;
  std::ofstream{folder.path() / "file"} << "x";
  EXPECT_EQ(errc_of(start(folder.path() / "file")), Errc::io);
}

TEST(DeploymentTest, WeightsThatCannotBeReadAreAnError) {
  SystemRandom random;
  model::FrozenWeights weights;
  weights.read = [](LinearSite) -> Result<model::QuantizedView> {
    return Error{Errc::not_found, "no weights"};
  };
  const auto made = Deployment::create(world().config, weights, {world().params, 1, {}, 1}, random);
  ASSERT_EQ(errc_of(made), Errc::not_found);
}

}  // namespace
}  // namespace hippocrypt::protocol
