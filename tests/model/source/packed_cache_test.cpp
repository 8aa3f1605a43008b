#include "model/source/packed_cache.hpp"
#include "model/files/packed_blocks.hpp"
#include "model/linear/packed_oracle.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <numeric>
#include <thread>

#include "base/file.hpp"
#include "model/files/hf_model.hpp"
#include "model/linear/model_packer.hpp"
#include "model/training/pretrain.hpp"
#include "tests/support/errors.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::model {
namespace packed_cache_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

class PackedCacheTest : public testing::Test {
 protected:
  PackedCacheTest() { save(1); }
  void save(std::uint64_t seed) {
    EXPECT_TRUE(save_model_folder(initial_model(config, seed), place));
  }
  Result<PackedModel> open() {
    notes.clear();
    return open_packed_weights(place, config, options);
  }
  std::vector<std::filesystem::path> files() const {
    std::vector<std::filesystem::path> found;
    for (const auto& entry : std::filesystem::directory_iterator{options.cache}) {
      if (entry.path().filename() != "lock") found.push_back(entry.path());
    }
    return found;
  }
  /// Whether this is the packed form of the model of that seed.
  bool is_model(const Result<PackedModel>& opened, std::uint64_t seed) const {
    return opened && same_bytes(*opened->weights.bytes,
                                *pack_model(initial_model(config, seed), 1)->weights.bytes);
  }

  const test_support::TemporaryFolder folder;
  const ModelConfig config = ModelConfig::create({.vocab = 50,
                                                  .hidden = 40,
                                                  .blocks = 2,
                                                  .heads = 2,
                                                  .kv_heads = 1,
                                                  .ffn = 70,
                                                  .max_context = 40,
                                                  .tied_head = false,
                                                  .qkv_bias = true,
                                                  .family = ModelFamily::qwen2})
                                 .value();
  std::filesystem::path place = folder.path() / "model";
  std::vector<std::string> notes;
  PackingOptions options{folder.path() / "cache",
                         [this](const Notice& notice) { notes.push_back(notice.line()); }};
};

TEST_F(PackedCacheTest, PacksOnceAndKeepsTheNamesOfTheFloatWeights) {
  EXPECT_TRUE(is_model(open(), 1));
  EXPECT_THAT(notes, ElementsAre(StartsWith("packing the model")));
  const auto again = open();
  ASSERT_TRUE(is_model(again, 1));
  EXPECT_TRUE(notes.empty());
  const Model whole = initial_model(config, 1);
  EXPECT_EQ(again->weights.fingerprint, model_fingerprint(whole, false));
  EXPECT_EQ(again->weights.identity, model_identity(again->weights.fingerprint, whole.client));
  EXPECT_EQ(again->client.head_table()(49, 39), whole.client.head(49, 39));
  EXPECT_EQ(again->client.final_norm, whole.client.final_norm);
}

TEST_F(PackedCacheTest, NewWeightsReplaceTheOldOnesWhileThoseAreInUse) {
  const auto before = open();
  const auto time = std::filesystem::last_write_time(place / "model.safetensors");
  std::this_thread::sleep_for(
      std::chrono::milliseconds{20});  // the tick of the file system's clock
  save(2);
  std::filesystem::last_write_time(place / "model.safetensors", time);
  EXPECT_TRUE(is_model(open(), 2));
  EXPECT_TRUE(is_model(before, 1));
  EXPECT_EQ(files().size(), 1U);
}

TEST_F(PackedCacheTest, AFileThatIsCutOrOfAnotherVersionIsMadeAgain) {
  ASSERT_TRUE(open());
  const Bytes whole = read_file(files().at(0), 1 << 20).value();
  ASSERT_EQ(std::string(whole.begin(), whole.begin() + 8), std::string("HPPM\1\0\0\0", 8));
  Bytes later = whole;
  later[4] = 2;
  for (const Bytes& bytes : {Bytes{whole.begin(), whole.end() - 1}, later, Bytes{}}) {
    ASSERT_TRUE(write_file_atomically(files().at(0), bytes));
    EXPECT_TRUE(is_model(open(), 1));
    EXPECT_EQ(notes.size(), 1U);
  }
}

TEST_F(PackedCacheTest, RemovesWhatRenamedModelsAndKilledProcessesLeft) {
  ASSERT_TRUE(open());
  const std::filesystem::path renamed = folder.path() / "renamed";
  std::filesystem::rename(std::exchange(place, renamed), renamed);
  ASSERT_TRUE(write_file_atomically(options.cache / "a.packed.tmp.1", as_bytes("half")));
  EXPECT_TRUE(is_model(open(), 1));
  EXPECT_EQ(files().size(), 1U);
  place = folder.path() / "another";
  save(2);
  EXPECT_TRUE(is_model(open(), 2));
  EXPECT_EQ(files().size(), 2U);
}

TEST_F(PackedCacheTest, WorksInMemoryWhereTheCacheCannotBeWritten) {
  ASSERT_TRUE(write_file_atomically(options.cache, as_bytes("a file in place of the folder")));
  EXPECT_TRUE(is_model(open(), 1));
  EXPECT_THAT(notes, ElementsAre(HasSubstr("set HIPPOCRYPT_CACHE")));
}

TEST_F(PackedCacheTest, AStopOrABrokenModelLeavesNoFile) {
  options.is_stopped = [layers = 0]() mutable { return ++layers == 2; };
  expect_error(open(), Errc::cancelled);
  std::filesystem::resize_file(place / "model.safetensors", 5000);
  expect_error(open(), Errc::malformed, "model.safetensors");
  EXPECT_TRUE(files().empty());
}

TEST_F(PackedCacheTest, APartsLastLayersGiveTheProductsOfTheWholeModel) {
  const PackedModel whole = open().value();
  const Hash256& weights = whole.weights.fingerprint;
  ASSERT_TRUE(save_packed_blocks(place, config, whole.weights, 1));
  EXPECT_EQ(count_packed_blocks(place), 1U);
  const PackedModel last = load_packed_blocks(place, config, weights).value();
  Matrix x{config->hidden, 3};
  std::iota(x.values().begin(), x.values().end(), -50.0F);
  const auto products = [&](const PackedModel& model) {
    PackedOracle oracle{std::make_shared<const PackedWeights>(model.weights), 1};
    Matrix logits{config->vocab, x.cols()};
    model.client.packed_head.at(0).multiply(Transpose::no, x, logits.view());
    const Matrix y = oracle.forward({1, LinearGroup::gate_up}, x).value();
    return Sha256{}.add_field(raw_bytes(y.values())).add_field(raw_bytes(logits.values())).finish();
  };
  EXPECT_EQ(products(last), products(whole));

  EXPECT_EQ(load_packed_blocks(place, config, {1}).error().code, Errc::malformed);
  const auto file = place / "home_blocks.packed";
  Bytes bytes = read_file(file, SIZE_MAX).value();
  EXPECT_THAT(to_hex(std::span{bytes}.first(12)), "485050420100000001000000");
  bytes.back() ^= 1;
  for (const std::size_t size : {bytes.size(), bytes.size() - 64, std::size_t{10}}) {
    ASSERT_TRUE(write_file_atomically(file, std::span{bytes}.first(size)));
    EXPECT_EQ(load_packed_blocks(place, config, weights).error().code, Errc::malformed);
  }
}

}  // namespace packed_cache_test
}  // namespace hippocrypt::model
