// The floating-point parts of an Int8Kernel, and the transposition of weights. Each token has a
// lane of its own and no operation is fused, so all instruction sets give the same bits.
#pragma once

#include "base/gemm/float_lanes.inl"
#include "base/gemm/gemm_int8_kernel.hpp"

namespace hippocrypt::gemm_kernels {
namespace {

inline Floats larger(Floats a, Floats b) { return a > b ? a : b; }
inline Floats magnitude(Floats x) {
  return reinterpret_cast<Floats>(reinterpret_cast<Integers>(x) & 0x7fffffff);
}

[[gnu::always_inline]] inline void hadamard_of_8(Floats (&v)[8]) {
#pragma GCC unroll 3
  for (std::size_t half = 1; half < 8; half *= 2) {
#pragma GCC unroll 8
    for (std::size_t i = 0; i < 8; ++i) {
      if ((i & half) != 0) continue;
      const Floats sum = v[i] + v[i + half];
      v[i + half] = v[i] - v[i + half];
      v[i] = sum;
    }
  }
}

/// Calls write(row, value) with the Hadamard transform, not normalised, of the 64 read(row).
template <class Read, class Write>
[[gnu::always_inline]] inline void hadamard_of_64(const Read& read, const Write& write) {
  Floats middle[tile_side], v[8];
  for (std::size_t first = 0; first < tile_side; first += 8) {
#pragma GCC unroll 8
    for (std::size_t i = 0; i < 8; ++i) v[i] = read(first + i);
    hadamard_of_8(v);
#pragma GCC unroll 8
    for (std::size_t i = 0; i < 8; ++i) middle[first + i] = v[i];
  }
  for (std::size_t first = 0; first < 8; ++first) {
#pragma GCC unroll 8
    for (std::size_t i = 0; i < 8; ++i) v[i] = middle[first + 8 * i];
    hadamard_of_8(v);
#pragma GCC unroll 8
    for (std::size_t i = 0; i < 8; ++i) write(first + 8 * i, v[i]);
  }
}

/// Rotates the tokens of one vector into the scratch space. With `is_plain`, vector and tiles are
/// whole and there is no scale_after, which spares the loops their branches.
template <bool is_plain>
void rotate_inputs(const RoundTask task, std::size_t token) {
  const std::size_t count = is_plain ? lanes : smaller(lanes, task.tokens - token);
  for (std::size_t first = 0; first < task.rows; first += tile_side) {
    const float* const x = task.x + first * task.stride + token;
    const std::size_t rows = task.rows - first;
    const float* const next = x + (rows >= 2 * tile_side ? tile_side * task.stride : 0);
    const auto read = [&](std::size_t r) {
      if (!is_plain && r >= rows) return Floats{};
      __builtin_prefetch(next + r * task.stride + lanes - 1);
      return load_first(x + r * task.stride, count) * task.scale_before[first + r];
    };
    hadamard_of_64(read, [&](std::size_t r, Floats value) {
      if (!is_plain && task.scale_after != nullptr) value *= task.scale_after[first + r];
      store_lanes(task.scratch + (first + r) * lanes, value);
    });
  }
}

/// Returns the smallest unit of each token that keeps the bounds on pairs and runs.
inline Floats find_units(const float* values, std::size_t rows, float run_limit) {
  Floats pair{}, run{}, all{};
  for (std::size_t first = 0; first < rows; first += run_span) {
    Floats squares[2] = {}, pairs[2] = {};
#pragma GCC unroll 16
    for (std::size_t r = 0; r < run_span; r += 2) {
      const Floats a = load_lanes(values + (first + r) * lanes);
      const Floats b = load_lanes(values + (first + r + 1) * lanes);
      pairs[r / 2 % 2] = larger(pairs[r / 2 % 2], magnitude(a) + magnitude(b));
      squares[r / 2 % 2] += a * a + b * b;
    }
    pair = larger(pair, larger(pairs[0], pairs[1]));
    run = larger(run, larger(squares[0], squares[1]));
    all += squares[0] + squares[1];
  }
  for (std::size_t i = 0; i < lanes; ++i) run[i] = __builtin_sqrtf(run[i]);
  // Rounding adds at most 1 to a pair and 2 to the norm of a run. The floor covers squares that
  // underflow, and the last term is NaN for a token that is not finite.
  return larger(larger(pair / 127.0F, run / (run_limit - 2.01F)), splat(1e-18F)) + all * 0.0F;
}

/// Rounds one vector of tokens into one limb. With `keeps_rest` the values become what is left.
template <bool keeps_rest>
void round_limb(const RoundTask task, std::size_t token, std::size_t limb) {
  using Words = std::uint32_t __attribute__((vector_size(sizeof(Floats))));
  constexpr float rounder = 12582912.0F;  // Adding 1.5·2^23 leaves an integer in the low bits.
  const std::size_t tiles = (task.rows + tile_side - 1) / tile_side;
  const Floats units = find_units(task.scratch, tiles * tile_side, task.run_limit);
  const Floats inverse = 1.0F / units;
  Words total{};
  for (std::size_t first = 0; first < tiles * tile_side; first += run_span) {
    InputTile& tile = task.tiles[limb * tiles + first / tile_side];
    Words runs[2] = {}, quad{};
#pragma GCC unroll 32
    for (std::size_t r = 0; r < run_span; ++r) {
      float* const at = task.scratch + (first + r) * lanes;
      const Floats value = load_lanes(at), shifted = value * inverse + rounder;
      if (keeps_rest) store_lanes(at, value - (shifted - rounder) * units);
      const auto bits = reinterpret_cast<Words>(shifted);
      runs[r / 2 % 2] += bits;
      quad = r % 4 == 0 ? bits & 0xffU : quad | (bits & 0xffU) << (r % 4 * 8);
      if (r % 4 == 3) store_lanes(tile.values[(first % tile_side + r) / 4][token], quad);
    }
    for (Words& run : runs) run = (16 * __builtin_bit_cast(std::uint32_t, rounder) - run) << 7;
    store_lanes(tile.run_offsets[first % tile_side / run_span][token],
                (runs[0] & 0xffffU) | runs[1] << 16);
    total += runs[0] + runs[1];
  }
  store_lanes(task.scales[limb].units + token, units);
  store_lanes(task.scales[limb].offsets + token, total);
}

inline void round_strip(const RoundTask& task) {
  for (std::size_t token = 0; token < task.tokens; token += lanes) {
    const bool is_plain =
        token + lanes <= task.tokens && task.rows % tile_side == 0 && task.scale_after == nullptr;
    is_plain ? rotate_inputs<true>(task, token) : rotate_inputs<false>(task, token);
    if (task.limbs == 2) round_limb<true>(task, token, 0);
    round_limb<false>(task, token, task.limbs - 1);
  }
}

/// Finishes a whole tile and vector of a forward product with one term, without branches.
inline void finish_plainly(const FinishTask task, std::size_t token) {
  const Floats units = load_lanes(task.scales->units + token);
  const auto read = [&](std::size_t r) {
    const auto sums = load_lanes<Integers>(task.sums->values[r] + token);
    return __builtin_convertvector(sums, Floats) * units * task.scale_before[r];
  };
  hadamard_of_64(read, [&](std::size_t r, Floats value) {
    store_lanes(task.y + r * task.stride + token, value * task.scale_after[r]);
  });
}

inline void finish_strip(const FinishTask& given) {
  const FinishTask task = given;  // The compiler keeps a copy in registers across the stores.
  for (std::size_t token = 0; token < task.tokens; token += lanes) {
    const std::size_t count = smaller(lanes, task.tokens - token);
    if (count == lanes && task.rows == tile_side && task.terms == 1 &&
        task.scale_before != nullptr) {
      finish_plainly(task, token);
      continue;
    }
    const auto scaled = [&](std::size_t term, std::size_t r) {
      const auto sums = load_lanes<Integers>(task.sums[term].values[r] + token);
      return __builtin_convertvector(sums, Floats) * load_lanes(task.scales[term].units + token);
    };
    const auto read = [&](std::size_t r) {
      Floats value = scaled(0, r);
      if (task.terms > 1) value += scaled(1, r);
      if (task.terms > 2) value += scaled(2, r);
      return task.scale_before == nullptr ? value : value * task.scale_before[r];
    };
    hadamard_of_64(read, [&](std::size_t r, Floats value) {
      if (r >= task.rows) return;
      store_first(task.y + r * task.stride + token, value * task.scale_after[r], count);
    });
  }
}

/// Four rounds of interleaving transpose 16 × 16 bytes.
inline void transpose_tile(const WeightTile& from, WeightTile& to) {
  using Row = std::uint8_t __attribute__((vector_size(16)));
  for (std::size_t block = 0; block < 16; ++block) {
    const std::size_t row = block / 4 * 16, column = block % 4 * 16;
    Row rows[16], next[16];
    for (std::size_t i = 0; i < 16; ++i) rows[i] = load_lanes<Row>(from.bytes[row + i] + column);
#pragma GCC unroll 4
    for (std::size_t round = 0; round < 4; ++round) {
      for (std::size_t i = 0; i < 8; ++i) {
        next[2 * i] = __builtin_shufflevector(rows[i], rows[i + 8], 0, 16, 1, 17, 2, 18, 3, 19, 4,
                                              20, 5, 21, 6, 22, 7, 23);
        next[2 * i + 1] = __builtin_shufflevector(rows[i], rows[i + 8], 8, 24, 9, 25, 10, 26, 11,
                                                  27, 12, 28, 13, 29, 14, 30, 15, 31);
      }
      for (std::size_t i = 0; i < 16; ++i) rows[i] = next[i];
    }
    for (std::size_t i = 0; i < 16; ++i) store_lanes(to.bytes[column + i] + row, rows[i]);
  }
}

constexpr Int8Kernel int8_kernel_of(const char* name, void (*multiply)(const MultiplyTask&)) {
  return {name, round_strip, multiply, finish_strip, transpose_tile};
}

}  // namespace
}  // namespace hippocrypt::gemm_kernels
