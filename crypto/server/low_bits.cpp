#include "crypto/server/product.hpp"

namespace hippocrypt::crypto {
namespace {

/// Rows of values with another number of bits; their top bits stay on top.
Bytes with_width(ByteView rows, std::size_t tokens, unsigned from_bits, unsigned to_bits) {
  const std::size_t from = row_bytes(from_bits, tokens), to = row_bytes(to_bits, tokens);
  const std::size_t count = rows.size() / from;
  Bytes out(count * to);
  std::vector<std::uint32_t> values(tokens);
  for (std::size_t row = 0; row < count; ++row) {
    unpack_row(from_bits, &rows[row * from], tokens, values.data());
    for (std::uint32_t& value : values) value = value << (32 - from_bits) >> (32 - to_bits);
    pack_row(to_bits, values.data(), tokens, &out[row * to]);
  }
  return out;
}

}  // namespace

/// At the top of a value the bits pass the usual product, and its rounding finds only zeros.
Result<Bytes> PackedWeights::multiply_low_bits(ByteView body, std::size_t tokens, unsigned bits,
                                               int threads) const {
  constexpr WireFormat usual;
  HIPPOCRYPT_CHECK(tokens > 0 && bits <= usual.download_bits);
  HIPPOCRYPT_TRY(const Bytes sums,
                 multiply(with_width(body, tokens, bits, usual.upload_bits), tokens, threads));
  return with_width(sums, tokens, usual.download_bits, bits);
}

}  // namespace hippocrypt::crypto
