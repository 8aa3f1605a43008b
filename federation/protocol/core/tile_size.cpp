#include "federation/protocol/core/tile_size.hpp"

#include "crypto/lwe/core/lwe_params.hpp"

namespace hippocrypt::protocol {

std::size_t tile_width(Scheme scheme, std::size_t outputs, std::size_t tile_tokens) {
  std::size_t width = tile_tokens;
  while (scheme == Scheme::scalar && width > 1 &&
         crypto::lwe_answer_bytes(outputs, width) > max_body_bytes)
    width = (width + 1) / 2;
  return width;
}

}  // namespace hippocrypt::protocol
