#include "federation/secagg/common/mask.hpp"

#include <algorithm>

#include "base/keyed_stream.hpp"
#include "base/parallel.hpp"

namespace hippocrypt::federation::secagg {
namespace {

constexpr std::size_t block_words = 4;
constexpr std::size_t piece_words = 4096;  // 16 KiB of keystream: stays in the first cache
static_assert(mask_range_words % block_words == 0 && piece_words % block_words == 0);

void apply(std::span<std::uint32_t> words, const Mask& mask, std::uint64_t first_word,
           SecretArray<std::uint32_t>& scratch) {
  CipherStream stream{mask.key.reveal()};
  stream.seek(first_word / block_words);
  while (!words.empty()) {
    const auto piece = words.first(std::min(piece_words, words.size()));
    const auto pad = scratch.reveal().first(piece.size());
    stream.fill({reinterpret_cast<std::uint8_t*>(pad.data()), pad.size_bytes()});
    if (mask.sign == MaskSign::add) {
      for (std::size_t i = 0; i < piece.size(); ++i) piece[i] += pad[i];
    } else {
      for (std::size_t i = 0; i < piece.size(); ++i) piece[i] -= pad[i];
    }
    words = words.subspan(piece.size());
  }
}

}  // namespace

void apply_masks(std::span<std::uint32_t> words, std::span<const Mask> masks, std::size_t threads) {
  run_ranges(words.size(), mask_range_words, threads, [&](std::size_t begin, std::size_t count) {
    SecretArray<std::uint32_t> scratch(piece_words);
    for (const Mask& mask : masks) apply(words.subspan(begin, count), mask, begin, scratch);
  });
}

}  // namespace hippocrypt::federation::secagg
