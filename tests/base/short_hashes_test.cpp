// The fast hashes, sort and search give what the general ones do.
#include "base/short_hashes.hpp"

#include <gtest/gtest.h>

#include <random>

#include "base/hmac.hpp"
#include "base/sort_by_hash.hpp"

namespace hippocrypt {
namespace {

TEST(ShortHashesTest, EqualTheGeneralHashes) {
  for (const std::size_t size : {0U, 55U, 56U, 64U, 1000U}) {
    const Bytes message(size, 0xA7);
    EXPECT_EQ(sha256_without_allocation(message), sha256(message)) << size;
  }
  SecretBytes key(32);
  std::iota(key.reveal().begin(), key.reveal().end(), std::uint8_t{1});
  EXPECT_EQ(NumberHmac{key}.of(4711), HmacSha256{key}.add(little_endian(4711)).finish());
}

TEST(SortByHashTest, SortsAndFindsEvenAndUnevenValues) {
  std::mt19937_64 random{1};
  for (const std::uint64_t mask : {~std::uint64_t{0}, std::uint64_t{0xFF}}) {
    for (const std::size_t size : {0U, 1U, 2U, 5000U}) {
      std::vector<std::uint64_t> values(size);
      for (std::uint64_t& value : values) value = random() & mask;
      std::vector<std::uint64_t> expected = values;
      std::ranges::sort(expected);
      sort_by_hash(values, std::identity{});
      ASSERT_EQ(values, expected);
      expected.insert(expected.end(), {0, ~std::uint64_t{0}, random()});
      for (const std::uint64_t sought : expected) {
        const auto place =
            lower_bound_of_hash(std::span{std::as_const(values)}, sought, std::identity{});
        ASSERT_EQ(values.begin() + static_cast<std::ptrdiff_t>(place),
                  std::ranges::lower_bound(values, sought));
      }
    }
  }
}

}  // namespace
}  // namespace hippocrypt
