#include "protocol/core/checksum.hpp"

#include <cstring>

#include "base/shared_bytes.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::protocol {

Checksum checksum_of(ByteView bytes) {
  HIPPOCRYPT_CHECK(bytes.size() % sizeof(std::uint64_t) == 0);
  std::uint64_t sum = 1, sum_of_sums = 0;
  for (std::size_t at = 0; at < bytes.size(); at += sizeof sum) {
    std::uint64_t word = 0;
    std::memcpy(&word, &bytes[at], sizeof word);
    sum += word;
    sum_of_sums += sum;
  }
  release_mapped_pages(bytes);
  return {sum, sum_of_sums};
}

}  // namespace hippocrypt::protocol
