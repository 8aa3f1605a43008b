#include "base/checksum.hpp"

#include <algorithm>
#include <cstring>

#include "base/shared_bytes.hpp"

namespace hippocrypt {

void ChecksumBuilder::add_words(ByteView bytes) {
  auto [sum, sum_of_sums] = sums_;
  for (std::size_t at = 0; at < bytes.size(); at += sizeof sum) {
    std::uint64_t word = 0;
    std::memcpy(&word, &bytes[at], sizeof word);
    sum += word;
    sum_of_sums += sum;
  }
  sums_ = {sum, sum_of_sums};
}

void ChecksumBuilder::add(ByteView bytes) {
  constexpr std::size_t word = sizeof(std::uint64_t);
  for (; partial_.size() % word != 0; bytes = bytes.subspan(1)) {
    if (bytes.empty()) return;
    partial_.push_back(bytes.front());
  }
  const ByteView rest = bytes.last(bytes.size() % word);
  add_words(partial_);
  add_words(bytes.first(bytes.size() - rest.size()));
  partial_.assign(rest.begin(), rest.end());
}

Checksum ChecksumBuilder::finish() const {
  ChecksumBuilder filled = *this;
  filled.add(std::array<std::uint8_t, sizeof(std::uint64_t) - 1>{});
  return filled.sums_;
}

Checksum checksum_of(ByteView bytes) {
  constexpr std::size_t piece_bytes = std::size_t{16} << 20;
  ChecksumBuilder sum;
  while (!bytes.empty()) {
    const ByteView piece = bytes.first(std::min(bytes.size(), piece_bytes));
    sum.add(piece);
    release_mapped_pages(piece);
    bytes = bytes.subspan(piece.size());
  }
  return sum.finish();
}

}  // namespace hippocrypt
