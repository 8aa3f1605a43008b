#include "crypto/lwe/core/lwe_matrix.hpp"

#include "base/sha256.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::crypto {

LweMatrix::LweMatrix(const LweSeed& seed, std::size_t inputs)
    : stream_{Sha256{}.add_field("hippocrypt lwe matrix v1").add_field(seed).finish()},
      inputs_{inputs} {}

void LweMatrix::rows(std::size_t token, std::size_t first, std::span<std::uint32_t> words) {
  HIPPOCRYPT_CHECK(words.size() % lwe_dimension == 0);
  HIPPOCRYPT_CHECK(first + words.size() / lwe_dimension <= inputs_);
  constexpr std::size_t row_blocks =
      lwe_dimension * sizeof(std::uint32_t) / CipherStream::block_bytes;
  stream_.seek(std::uint64_t{token * inputs_ + first} * row_blocks);
  stream_.fill({reinterpret_cast<std::uint8_t*>(words.data()), words.size_bytes()});
}

}  // namespace hippocrypt::crypto
