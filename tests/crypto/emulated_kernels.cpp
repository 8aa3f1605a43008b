#include "tests/crypto/emulated_kernels.hpp"

#include <algorithm>
#include <cstring>

#include "crypto/server/limb_amx.inl"
#include "crypto/server/limb_hints.inl"
#include "crypto/server/limb_pairs.inl"
#include "crypto/server/limb_vnni.inl"

namespace hippocrypt::crypto {
namespace {

/// The sum of four uint8·int8 products and `sum`, mod 2^32, as vpdpbusd and tdpbsud have it.
std::uint32_t dot_4(std::uint32_t sum, const std::uint8_t* limbs, const std::int8_t* weights) {
  for (std::size_t i = 0; i < quad_inputs; ++i) {
    sum += static_cast<std::uint32_t>(int{limbs[i]} * int{weights[i]});
  }
  return sum;
}

template <std::size_t token_count>
struct EmulatedVector {
  static constexpr std::size_t tokens = token_count;
  static constexpr std::size_t part_bytes = 16, size = tokens * 4;
  struct Vec {
    std::uint8_t bytes[size];
  };

  static Vec zero() { return {}; }
  static Vec load(const void* from) {
    Vec x;
    std::memcpy(x.bytes, from, size);
    return x;
  }
  static void store(void* to, const Vec& x) { std::memcpy(to, x.bytes, size); }
  static std::uint32_t word(const Vec& x, std::size_t i) {
    std::uint32_t value;
    std::memcpy(&value, x.bytes + 4 * i, 4);
    return value;
  }
  template <class Function>
  static Vec map_words(Function function) {
    Vec x;
    for (std::size_t i = 0; i < tokens; ++i) {
      const std::uint32_t value = function(i);
      std::memcpy(x.bytes + 4 * i, &value, 4);
    }
    return x;
  }
  static Vec fill(std::uint32_t value) {
    return map_words([&](std::size_t) { return value; });
  }
  static Vec broadcast(const void* four_bytes) {
    std::uint32_t value;
    std::memcpy(&value, four_bytes, sizeof value);
    return fill(value);
  }
  static Vec add(const Vec& x, const Vec& y) {
    return map_words([&](std::size_t i) { return word(x, i) + word(y, i); });
  }
  template <unsigned bits>
  static Vec shift_left(const Vec& x) {
    return map_words([&](std::size_t i) { return word(x, i) << bits; });
  }

  /// Groups of `unit` bytes of x and y in turn, from the lower or upper half of each part.
  template <std::size_t unit, bool upper>
  static Vec interleave(const Vec& x, const Vec& y) {
    Vec z;
    for (std::size_t part = 0; part < size; part += part_bytes) {
      const std::size_t from = part + (upper ? part_bytes / 2 : 0);
      for (std::size_t i = 0; i < part_bytes / 2; i += unit) {
        std::memcpy(z.bytes + part + 2 * i, x.bytes + from + i, unit);
        std::memcpy(z.bytes + part + 2 * i + unit, y.bytes + from + i, unit);
      }
    }
    return z;
  }
  static Vec interleave_low_8(const Vec& x, const Vec& y) { return interleave<1, false>(x, y); }
  static Vec interleave_high_8(const Vec& x, const Vec& y) { return interleave<1, true>(x, y); }
  static Vec interleave_low_16(const Vec& x, const Vec& y) { return interleave<2, false>(x, y); }
  static Vec interleave_high_16(const Vec& x, const Vec& y) { return interleave<2, true>(x, y); }

  /// values(t) is the 24-bit value of token t.
  template <class Values>
  static Vec split(Values values) {
    Vec x{};
    for (std::size_t t = 0; t < tokens; ++t) {
      for (std::size_t limb = 0; limb < limb_count; ++limb) {
        x.bytes[t / 4 * part_bytes + limb * 4 + t % 4] =
            static_cast<std::uint8_t>(values(t) >> (8 * limb));
      }
    }
    return x;
  }
  static std::uint32_t three_bytes(const std::uint8_t* from) {
    return from[0] | std::uint32_t{from[1]} << 8 | std::uint32_t{from[2]} << 16;
  }
  static Vec load_24(const std::uint8_t* row) {
    return split([&](std::size_t t) { return three_bytes(row + 3 * t); });
  }
  /// 16 times the value of 20 bits.
  static std::uint32_t value_20(const std::uint8_t* row, std::size_t t) {
    const std::uint32_t bytes = three_bytes(row + t * 20 / 8);
    return (t % 2 == 0 ? bytes << 4 : bytes) & 0xFFFFF0;
  }
  static Vec load_20(const std::uint8_t* row) {
    return split([&](std::size_t t) { return value_20(row, t); });
  }
  static void round_16(const std::uint32_t* sums, std::uint8_t* to) {
    for (std::size_t t = 0; t < tokens; ++t) {
      const std::uint32_t rounded = (sums[t] + 128) >> 8;
      to[2 * t] = static_cast<std::uint8_t>(rounded);
      to[2 * t + 1] = static_cast<std::uint8_t>(rounded >> 8);
    }
  }
  static void round_12(const std::uint32_t* sums, std::uint8_t* to) {
    for (std::size_t t = 0; t < tokens; t += 2, to += 3) {
      const std::uint32_t low = (sums[t] + (1U << 11)) >> 12 & 0xFFF;
      const std::uint32_t high = (sums[t + 1] + (1U << 11)) >> 12 & 0xFFF;
      const std::uint32_t pair = low | high << 12;
      for (unsigned i = 0; i < 3; ++i) to[i] = static_cast<std::uint8_t>(pair >> (8 * i));
    }
  }
};

template <std::size_t token_count, std::size_t row_count>
struct EmulatedVnni : EmulatedVector<token_count> {
  using Base = EmulatedVector<token_count>;
  using typename Base::Vec;
  static constexpr std::size_t rows = row_count;

  static Vec dpbusd(const Vec& sum, const Vec& limbs, const Vec& weights) {
    return Base::map_words([&](std::size_t i) {
      return dot_4(Base::word(sum, i), limbs.bytes + 4 * i,
                   reinterpret_cast<const std::int8_t*>(weights.bytes) + 4 * i);
    });
  }
};

template <std::size_t token_count, std::size_t row_count, std::size_t vector_count>
struct EmulatedPairs : EmulatedVector<token_count> {
  using Base = EmulatedVector<token_count>;
  using typename Base::Vec;
  static constexpr std::size_t rows = row_count, vectors = vector_count;

  template <unsigned bits>
  static Vec shift_right(const Vec& x) {
    return Base::map_words([&](std::size_t i) { return Base::word(x, i) >> bits; });
  }
  static Vec bit_and(const Vec& x, const Vec& y) {
    return Base::map_words([&](std::size_t i) { return Base::word(x, i) & Base::word(y, i); });
  }
  static Vec bit_andnot(const Vec& x, const Vec& y) {
    return Base::map_words([&](std::size_t i) { return ~Base::word(x, i) & Base::word(y, i); });
  }
  static Vec bit_or(const Vec& x, const Vec& y) {
    return Base::map_words([&](std::size_t i) { return Base::word(x, i) | Base::word(y, i); });
  }
  static Vec bit_xor(const Vec& x, const Vec& y) {
    return Base::map_words([&](std::size_t i) { return Base::word(x, i) ^ Base::word(y, i); });
  }

  /// halves(x, y) of the lower and the upper 16 bits of each word.
  template <class Halves>
  static Vec map_halves(const Vec& x, const Vec& y, Halves halves) {
    return Base::map_words([&](std::size_t i) {
      const std::uint32_t a = Base::word(x, i), b = Base::word(y, i);
      return (halves(a & 0xFFFF, b & 0xFFFF) & 0xFFFF) | halves(a >> 16, b >> 16) << 16;
    });
  }
  static Vec add_in_place(const Vec& sum, const Vec& x) { return Base::add(sum, x); }
  static Vec xor_in_place(const Vec& sum, const Vec& x) { return bit_xor(sum, x); }
  static Vec add_16_in_place(const Vec& x, const Vec& y) {
    return map_halves(x, y, [](std::uint32_t a, std::uint32_t b) { return a + b; });
  }
  static Vec add_pairs(const Vec& sum, const Vec& x, const Vec& y) {
    return add_in_place(sum, dot_16(x, y));
  }
  static Vec dot_16(const Vec& x, const Vec& y) {
    const auto product = [](std::uint32_t a, std::uint32_t b) {
      return static_cast<std::uint32_t>(int{static_cast<std::int16_t>(a)} *
                                        int{static_cast<std::int16_t>(b)});
    };
    return Base::map_words([&](std::size_t i) {
      const std::uint32_t a = Base::word(x, i), b = Base::word(y, i);
      return product(a, b) + product(a >> 16, b >> 16);
    });
  }
  /// Saturates as vpmaddubsw does.
  static Vec dot_8(const Vec& limb, const Vec& weight) {
    return map_halves(limb, weight, [](std::uint32_t a, std::uint32_t b) {
      const auto product = [&](unsigned shift) {
        return static_cast<int>(a >> shift & 0xFF) * int{static_cast<std::int8_t>(b >> shift)};
      };
      return static_cast<std::uint32_t>(std::clamp(product(0) + product(8), -32768, 32767));
    });
  }

  static Vec words_24(const std::uint8_t* row) {
    return Base::map_words([&](std::size_t t) { return Base::three_bytes(row + 3 * t); });
  }
  static Vec words_20(const std::uint8_t* row) {
    return Base::map_words([&](std::size_t t) { return Base::value_20(row, t); });
  }
  static void widen_32(const std::int8_t* from, std::uint8_t* to) {
    for (std::size_t i = 0; i < 32; ++i) {
      const auto weight = static_cast<std::int16_t>(int{from[i]});
      std::memcpy(to + 2 * i, &weight, sizeof weight);
    }
  }
  static std::uint32_t odd_32(const std::int8_t* from) {
    std::uint32_t odd = 0;
    for (std::size_t i = 0; i < 32; ++i) {
      odd |= (static_cast<std::uint32_t>(from[i]) & 1) << (i % 4 * 8 + i / 4);
    }
    return odd;
  }
};

/// Eight tile registers of 16 rows of 64 bytes.
class EmulatedTiles {
 public:
  static void enter() {}
  static void leave() {}
  template <int tile>
  void zero() {
    std::memset(tiles_[tile], 0, sizeof tiles_[tile]);
  }
  template <int tile>
  void load(const void* from, std::size_t stride) {
    for (std::size_t i = 0; i < amx_rows; ++i) {
      std::memcpy(tiles_[tile][i], static_cast<const std::uint8_t*>(from) + i * stride, 64);
    }
  }
  template <int tile>
  void store(void* to, std::size_t stride) const {
    for (std::size_t i = 0; i < amx_rows; ++i) {
      std::memcpy(static_cast<std::uint8_t*>(to) + i * stride, tiles_[tile][i], 64);
    }
  }
  template <int sum, int weights, int limbs>
  void dpbsud() {
    for (std::size_t m = 0; m < amx_rows; ++m) {
      for (std::size_t n = 0; n < amx_tokens; ++n) {
        std::uint32_t value;
        std::memcpy(&value, tiles_[sum][m] + 4 * n, 4);
        for (std::size_t k = 0; k < amx_inputs / quad_inputs; ++k) {
          value = dot_4(value, tiles_[limbs][k] + 4 * n,
                        reinterpret_cast<const std::int8_t*>(tiles_[weights][m]) + 4 * k);
        }
        std::memcpy(tiles_[sum][m] + 4 * n, &value, 4);
      }
    }
  }

 private:
  std::uint8_t tiles_[8][amx_rows][64];
};

}  // namespace

constexpr LimbKernel emulated_avx512_vnni_kernel =
    vnni_kernel<EmulatedVnni<16, 8>>("avx512_vnni (emulated)");
constexpr LimbKernel emulated_avx512_kernel =
    pair_kernel<EmulatedPairs<16, 12, 1>>("avx512 (emulated)");
constexpr LimbKernel emulated_avx_vnni_kernel =
    vnni_kernel<EmulatedVnni<8, 4>>("avx_vnni (emulated)");
constexpr LimbKernel emulated_avx2_kernel = pair_kernel<EmulatedPairs<8, 6, 2>>("avx2 (emulated)");
constexpr HintKernel emulated_avx512_hints = hint_kernel<EmulatedPairs<16, 12, 1>>();
constexpr HintKernel emulated_avx2_hints = hint_kernel<EmulatedPairs<8, 6, 2>>();
constexpr LimbKernel emulated_amx_kernel =
    amx_limb_kernel<EmulatedTiles, EmulatedVector<16>>("amx (emulated)");

}  // namespace hippocrypt::crypto
