#include "base/sip_hash.hpp"

#include <gtest/gtest.h>

#include <numeric>

namespace hippocrypt {
namespace {

// The key 00 01 ... 0f and the message 00 01 ... 0e are the example of Aumasson and Bernstein.
TEST(SipHash, GivesThePapersValueForEveryMessageAnew) {
  Bytes counting(SipHash::key_bytes);
  std::iota(counting.begin(), counting.end(), std::uint8_t{0});
  SipHash hash{counting};
  hash.of(counting);
  EXPECT_EQ(hash.of(ByteView{counting}.first(15)), 0xa129ca6149be45e5U);
}

}  // namespace
}  // namespace hippocrypt
