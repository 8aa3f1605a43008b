#include "crypto/client/tile_kernels.hpp"

#include "base/kernel_dispatch.hpp"

namespace hippocrypt::crypto {

void make_pad_rows(const PadRows& job) {
  HIPPOCRYPT_KERNEL_AT(simd_level(), tile_kernels, pads)(job);
}

void encrypt_rows(const EncryptRows& job) {
  HIPPOCRYPT_KERNEL_AT(simd_level(), tile_kernels, encrypt)(job);
}

void decrypt_rows(const DecryptRows& job) {
  HIPPOCRYPT_KERNEL_AT(simd_level(), tile_kernels, decrypt)(job);
}

void add_squares(const float* x, std::size_t x_stride, std::size_t features, std::size_t tokens,
                 double* sums) {
  HIPPOCRYPT_KERNEL_AT(simd_level(), tile_kernels, squares)(x, x_stride, features, tokens, sums);
}

void add_projections(const std::uint32_t* rows, const float* weights, std::size_t tokens,
                     float* sums, std::size_t sum_stride) {
  const auto kernel = HIPPOCRYPT_KERNEL_AT(simd_level(), tile_kernels, projections);
  kernel(rows, weights, tokens, sums, sum_stride);
}

void add_multiples(const std::uint32_t* values, std::size_t tokens, const std::int32_t* factors,
                   std::size_t count, std::uint32_t* sums) {
  HIPPOCRYPT_KERNEL_AT(simd_level(), tile_kernels, multiples)(values, tokens, factors, count, sums);
}

}  // namespace hippocrypt::crypto
