#include "crypto/core/wire_format.hpp"

#include <array>
#include <cstring>
#include <utility>

#include "hippocrypt/check.hpp"

namespace hippocrypt::crypto {
namespace {

/// Values that fill whole bytes in every format.
constexpr std::size_t block_values = 16;

/// Sixteen values as words of 64 bits. The words are little-endian in memory, as the machine is
/// (byte_reader.hpp asserts that). Unrolled, so that every shift is a constant.
template <unsigned bits>
void pack_block(const std::uint32_t* values, std::uint8_t* out) {
  std::uint64_t words[(bits + 3) / 4] = {};
#pragma GCC unroll 16
  for (unsigned i = 0; i < block_values; ++i) {
    const std::uint64_t value = values[i] & ((1U << bits) - 1);
    const unsigned word = i * bits / 64, shift = i * bits % 64;
    words[word] |= value << shift;
    if (shift + bits > 64) words[word + 1] |= value >> (64 - shift);
  }
  std::memcpy(out, words, row_bytes(bits, block_values));
}

template <unsigned bits>
void unpack_block(const std::uint8_t* in, std::uint32_t* values) {
  std::uint64_t words[(bits + 3) / 4] = {};
  std::memcpy(words, in, row_bytes(bits, block_values));
#pragma GCC unroll 16
  for (unsigned i = 0; i < block_values; ++i) {
    const unsigned word = i * bits / 64, shift = i * bits % 64;
    std::uint64_t value = words[word] >> shift;
    if (shift + bits > 64) value |= words[word + 1] << (64 - shift);
    values[i] = static_cast<std::uint32_t>(value) & ((1U << bits) - 1);
  }
}

template <unsigned bits>
void pack(const std::uint32_t* values, std::size_t tokens, std::uint8_t* row) {
  constexpr std::size_t block_bytes = row_bytes(bits, block_values);
  for (; tokens >= block_values; tokens -= block_values, values += block_values) {
    pack_block<bits>(values, row);
    row += block_bytes;
  }
  if (tokens == 0) return;
  std::uint32_t rest[block_values] = {};
  std::uint8_t packed[block_bytes];
  std::memcpy(rest, values, tokens * sizeof *values);
  pack_block<bits>(rest, packed);
  std::memcpy(row, packed, row_bytes(bits, tokens));
}

template <unsigned bits>
void unpack(const std::uint8_t* row, std::size_t tokens, std::uint32_t* values) {
  constexpr std::size_t block_bytes = row_bytes(bits, block_values);
  for (; tokens >= block_values; tokens -= block_values, row += block_bytes) {
    unpack_block<bits>(row, values);
    values += block_values;
  }
  if (tokens == 0) return;
  std::uint8_t packed[block_bytes] = {};
  std::uint32_t rest[block_values];
  std::memcpy(packed, row, row_bytes(bits, tokens));
  unpack_block<bits>(packed, rest);
  std::memcpy(values, rest, tokens * sizeof *values);
}

constexpr unsigned least_bits = 4, most_bits = 24;

struct RowCodec {
  void (*pack)(const std::uint32_t*, std::size_t, std::uint8_t*);
  void (*unpack)(const std::uint8_t*, std::size_t, std::uint32_t*);
};

template <unsigned... more>
constexpr auto row_codecs(std::integer_sequence<unsigned, more...>) {
  return std::array{RowCodec{&pack<least_bits + more>, &unpack<least_bits + more>}...};
}

const RowCodec& codec_of(unsigned bits) {
  static constexpr auto codecs =
      row_codecs(std::make_integer_sequence<unsigned, most_bits - least_bits + 1>{});
  HIPPOCRYPT_CHECK(bits >= least_bits && bits <= most_bits,
                   "values of this width have no wire format");
  return codecs[bits - least_bits];
}

}  // namespace

void unpack_row(unsigned bits, const std::uint8_t* row, std::size_t tokens, std::uint32_t* values) {
  codec_of(bits).unpack(row, tokens, values);
}

void pack_row(unsigned bits, const std::uint32_t* values, std::size_t tokens, std::uint8_t* row) {
  codec_of(bits).pack(values, tokens, row);
}

}  // namespace hippocrypt::crypto
