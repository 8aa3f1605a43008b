#include "base/local_cache.hpp"

#include <fstream>

#include <gtest/gtest.h>

#include "base/folder_entries.hpp"
#include "tests/support/scoped_variable.hpp"

namespace hippocrypt {
namespace {

class CachedValueTest : public testing::Test {
 protected:
  static CachedValue value(const char* key) { return {"values", key, std::chrono::minutes{10}}; }
  static std::vector<std::filesystem::path> files() {
    return folder_entries(cache_folder_named("values"));
  }

  test_support::TemporaryCache cache_;
};

TEST_F(CachedValueTest, IsFoundUnderItsKeyOnlyAndByItsOwnerOnly) {
  EXPECT_EQ(value("a").load<double>(), std::nullopt);
  value("a").store(1.5);
  EXPECT_EQ(value("a").load<double>(), 1.5);
  EXPECT_EQ(value("b").load<double>(), std::nullopt);
  EXPECT_EQ(value("a").load<float>(), std::nullopt);
  using std::filesystem::perms;
  EXPECT_EQ(std::filesystem::status(files().at(0)).permissions(),
            perms::owner_read | perms::owner_write);
}

TEST_F(CachedValueTest, ATextComesBackWithinItsLimit) {
  value("a").store_text("four");
  EXPECT_EQ(value("a").load_text(9), "four");
  EXPECT_EQ(value("a").load_text(3), "");
  EXPECT_EQ(value("a").load<double>(), std::nullopt);
}

TEST_F(CachedValueTest, ADamagedFileHasNoValue) {
  value("a").store(1.5);
  std::fstream{files().at(0), std::ios::in | std::ios::out} << 'x';
  EXPECT_EQ(value("a").load<double>(), std::nullopt);
  std::filesystem::resize_file(files().at(0), 3);
  EXPECT_EQ(value("a").load<double>(), std::nullopt);
}

TEST_F(CachedValueTest, AnOldValueIsNotUsedAndGoesButOtherFilesStay) {
  value("a").store(1.5);
  const auto other = cache_folder_named("values") / "notes.txt";
  std::ofstream{other} << "mine";
  for (const auto& file : files()) {
    std::filesystem::last_write_time(
        file, std::filesystem::last_write_time(file) - std::chrono::hours{1});
  }
  EXPECT_EQ(value("a").load<double>(), std::nullopt);
  value("b").store(2.5);
  EXPECT_EQ(files().size(), 2U);
  EXPECT_TRUE(std::filesystem::exists(other));
}

TEST_F(CachedValueTest, ACacheThatCannotBeWrittenIsNoError) {
  std::ofstream{cache_folder_named("values")} << "not a folder";
  value("a").store(1.5);
  EXPECT_EQ(value("a").load<double>(), std::nullopt);
}

}  // namespace
}  // namespace hippocrypt
