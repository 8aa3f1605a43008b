#include "crypto/client/tile_kernels.hpp"

#include "base/cpu.hpp"

namespace hippocrypt::crypto {

void make_pad_rows(const PadRows& job) {
  switch (simd_level()) {
    case SimdLevel::avx512:
      return tile_kernels::avx512_pads(job);
    case SimdLevel::avx2:
      return tile_kernels::avx2_pads(job);
    case SimdLevel::portable:
      return tile_kernels::portable_pads(job);
  }
}

void encrypt_rows(const EncryptRows& job) {
  switch (simd_level()) {
    case SimdLevel::avx512:
      return tile_kernels::avx512_encrypt(job);
    case SimdLevel::avx2:
      return tile_kernels::avx2_encrypt(job);
    case SimdLevel::portable:
      return tile_kernels::portable_encrypt(job);
  }
}

void decrypt_rows(const DecryptRows& job) {
  switch (simd_level()) {
    case SimdLevel::avx512:
      return tile_kernels::avx512_decrypt(job);
    case SimdLevel::avx2:
      return tile_kernels::avx2_decrypt(job);
    case SimdLevel::portable:
      return tile_kernels::portable_decrypt(job);
  }
}

void add_squares(const float* x, std::size_t x_stride, std::size_t features, std::size_t tokens,
                 double* sums) {
  switch (simd_level()) {
    case SimdLevel::avx512:
      return tile_kernels::avx512_squares(x, x_stride, features, tokens, sums);
    case SimdLevel::avx2:
      return tile_kernels::avx2_squares(x, x_stride, features, tokens, sums);
    case SimdLevel::portable:
      return tile_kernels::portable_squares(x, x_stride, features, tokens, sums);
  }
}

void add_projections(const std::uint32_t* rows, const float* weights, std::size_t tokens,
                     float* sums, std::size_t sum_stride) {
  switch (simd_level()) {
    case SimdLevel::avx512:
      return tile_kernels::avx512_projections(rows, weights, tokens, sums, sum_stride);
    case SimdLevel::avx2:
      return tile_kernels::avx2_projections(rows, weights, tokens, sums, sum_stride);
    case SimdLevel::portable:
      return tile_kernels::portable_projections(rows, weights, tokens, sums, sum_stride);
  }
}

void add_multiples(const std::uint32_t* values, std::size_t tokens, const std::int32_t* factors,
                   std::size_t count, std::uint32_t* sums) {
  switch (simd_level()) {
    case SimdLevel::avx512:
      return tile_kernels::avx512_multiples(values, tokens, factors, count, sums);
    case SimdLevel::avx2:
      return tile_kernels::avx2_multiples(values, tokens, factors, count, sums);
    case SimdLevel::portable:
      return tile_kernels::portable_multiples(values, tokens, factors, count, sums);
  }
}

}  // namespace hippocrypt::crypto
