#include "base/checksum.hpp"

#include <gtest/gtest.h>

#include <numeric>

namespace hippocrypt {

TEST(Checksum, IgnoresHowTheBytesAreCutAndNoticesEachOfThem) {
  Bytes bytes(29);
  std::iota(bytes.begin(), bytes.end(), 1);
  const ByteView all = bytes;
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    ChecksumBuilder sum;
    for (const ByteView piece : {all.first(at), all.subspan(at, 1), all.subspan(at + 1)})
      sum.add(piece);
    EXPECT_EQ(sum.finish(), checksum_of(bytes));
    bytes[at] ^= 0x40;
    EXPECT_NE(sum.finish(), checksum_of(bytes));
  }
  EXPECT_EQ(checksum_of(Bytes(16)), (Checksum{1, 2})) << "stored hints depend on this";
}

}  // namespace hippocrypt
