#include "federation/client/backend/cache_file.hpp"

#include <gtest/gtest.h>

#include <array>

#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::federation {
namespace cache_file_test {

class CacheFileTest : public ::testing::Test {
 protected:
  using Pair = std::array<std::uint32_t, 2>;

  void SetUp() override {
    CacheFile file = CacheFile::create(path, secret).value();
    for (Pair values : {Pair{1, 2}, Pair{3, 4}, Pair{5, 6}})
      ASSERT_TRUE(file.append<std::uint32_t>(values));
    last_two = file.index_of_last(2);
  }
  std::size_t intact_records(const SecretBytes& key) const {
    CacheFile file = CacheFile::open(path, key).value();
    while (file.verify_next(sizeof(Pair))) continue;
    return file.records();
  }

  test_support::TemporaryFolder folder;
  std::filesystem::path path = folder.path() / "cache";
  SecretBytes secret = SecretBytes(32);
  CacheFile::Index last_two;
};

TEST_F(CacheFileTest, HasOnlyTheRecordsBeforeTheFirstDamage) {
  EXPECT_EQ(intact_records(secret), 3U);
  std::filesystem::resize_file(path, std::filesystem::file_size(path) - 1);
  EXPECT_EQ(intact_records(secret), 2U);
  secret.reveal()[0] ^= 1U;
  EXPECT_EQ(intact_records(secret), 0U);
}

TEST_F(CacheFileTest, OpensAgainWithAPartOfItsIndex) {
  const CacheFile file = CacheFile::open(path, secret, last_two).value();
  Pair values{};
  ASSERT_EQ(file.records(), 2U);
  ASSERT_TRUE(file.read<std::uint32_t>(0, values));
  EXPECT_EQ(values, (Pair{3, 4}));
}

TEST_F(CacheFileTest, AnOpenedFileGetsNoFurtherRecord) {
  CacheFile file = CacheFile::open(path, secret).value();
  EXPECT_FALSE(file.append_empty());
  EXPECT_EQ(file.records(), 0U);
  EXPECT_EQ(intact_records(secret), 3U);
}

}  // namespace cache_file_test
}  // namespace hippocrypt::federation
