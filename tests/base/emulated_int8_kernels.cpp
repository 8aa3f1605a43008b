#include "tests/base/emulated_int8_kernels.hpp"

#include <algorithm>
#include <cstring>

#define HIPPOCRYPT_EMULATED_LANES 16
#include "base/gemm/gemm_int8_products.inl"

namespace hippocrypt::gemm_kernels {
namespace {

/// Returns the products of the bytes [first, end) of two words, of which the first is unsigned.
int dot_of_bytes(std::uint32_t weights, std::uint32_t x, unsigned first, unsigned end) {
  int sum = 0;
  for (unsigned i = first; i < end; ++i) {
    sum += static_cast<std::uint8_t>(weights >> 8 * i) * static_cast<std::int8_t>(x >> 8 * i);
  }
  return sum;
}

template <class Vector>
struct EmulatedIsa {
  using Words = Vector;
  static constexpr std::size_t width = sizeof(Words) / 4;

  static void add_pairs(Words& sums, const Words& weights, const Words& x) {
    for (std::size_t i = 0; i < width; ++i) {
      const auto half = [&](unsigned first) {
        const int pair =
            std::clamp(dot_of_bytes(weights[i], x[i], first, first + 2), -32768, 32767);
        return ((sums[i] >> 8 * first) + static_cast<std::uint32_t>(pair)) & 0xffffU;
      };
      sums[i] = half(0) | half(2) << 16;
    }
  }
  static Words widen(Words sums) {
    for (std::size_t i = 0; i < width; ++i) {
      sums[i] = static_cast<std::uint32_t>(static_cast<std::int16_t>(sums[i]) +
                                           static_cast<std::int16_t>(sums[i] >> 16));
    }
    return sums;
  }
  static void add_quads(Words& sums, const Words& weights, const Words& x) {
    for (std::size_t i = 0; i < width; ++i) {
      sums[i] += static_cast<std::uint32_t>(dot_of_bytes(weights[i], x[i], 0, 4));
    }
  }
};
using Emulated256 = EmulatedIsa<std::uint32_t __attribute__((vector_size(32)))>;
using Emulated512 = EmulatedIsa<std::uint32_t __attribute__((vector_size(64)))>;

/// Eight registers of 16 rows of 16 words.
class EmulatedAmx {
 public:
  static void enter() {}
  static void leave() {}
  template <int tile>
  void load(const void* from, std::size_t stride) {
    for (std::size_t i = 0; i < 16; ++i) {
      std::memcpy(tiles_[tile][i], static_cast<const char*>(from) + i * stride, 64);
    }
  }
  template <int tile>
  void store(void* to, std::size_t stride) const {
    for (std::size_t i = 0; i < 16; ++i) {
      std::memcpy(static_cast<char*>(to) + i * stride, tiles_[tile][i], 64);
    }
  }
  template <int sum, int weights, int inputs>
  void dpbusd() {
    for (std::size_t i = 0; i < std::size_t{16} * 16 * 16; ++i) {
      const std::size_t m = i / 256, n = i / 16 % 16, k = i % 16;
      tiles_[sum][m][n] += static_cast<std::uint32_t>(
          dot_of_bytes(tiles_[weights][m][k], tiles_[inputs][k][n], 0, 4));
    }
  }

 private:
  std::uint32_t tiles_[8][16][16] = {};
};

}  // namespace

std::vector<Int8Kernel> emulated_int8_kernels() {
  return {int8_kernel_of("emulated avx512", multiply_by_pairs<Emulated512>),
          int8_kernel_of("emulated avx_vnni", multiply_by_quads<Emulated256, 4>),
          int8_kernel_of("emulated avx512_vnni", multiply_by_quads<Emulated512, 8>),
          int8_kernel_of("emulated amx", multiply_by_tiles<EmulatedAmx>)};
}

}  // namespace hippocrypt::gemm_kernels
