// The integer products of an Int8Kernel, over instructions that the tests can emulate.
// An `Isa` has a type `Words` of 32-bit lanes and some of these, where w has unsigned bytes:
//   add_pairs(s, w, x)   s += w0·x0 + w1·x1 in each 16-bit lane; the pair saturates, the sum wraps
//   widen(s)             the sum of the two signed 16-bit halves of each lane
//   add_quads(s, w, x)   s += w0·x0 + ... + w3·x3 in each lane
// A `Tiles` has the tile instructions of AMX.
#pragma once

#include "base/gemm/gemm_int8_scaling.inl"

namespace hippocrypt::gemm_kernels {
namespace {

template <class Words>
inline Words four_weights(const std::uint8_t* weights) {
  return Words{} + load_lanes<std::uint32_t>(weights);
}

/// Asks for a part of the weights that come next, which a single token reads straight from memory.
inline void prefetch_rows(const WeightTile& tile, std::size_t row, std::size_t rows) {
  for (std::size_t r = row; r < row + rows; ++r) __builtin_prefetch((&tile + 1)->bytes[r]);
}

/// Up to so many tokens would leave most lanes empty, and are multiplied one by one instead.
constexpr std::size_t most_single_tokens = 3;

/// Multiplies with the inputs of one token in the lanes. add(s, w, x) is add_quads or does the
/// same.
template <class Words, class Add>
void multiply_singly(const MultiplyTask& task, const Add& add) {
  constexpr std::size_t width = sizeof(Words) / 4, vectors = tile_side / sizeof(Words);
  for (std::size_t token = 0; token < task.tokens; ++token) {
    Words sums[tile_side] = {};
    for (std::size_t i = 0; i < task.count; ++i) {
      Words x[vectors] = {};
#pragma GCC unroll 16
      for (std::size_t quad = 0; quad < tile_side / 4; ++quad) {
        x[quad / width][quad % width] =
            load_lanes<std::uint32_t>(task.inputs[i].values[quad][token]);
      }
      for (std::size_t row = 0; row < tile_side; ++row) {
        prefetch_rows(task.weights[i], row, 1);
        for (std::size_t v = 0; v < vectors; ++v) {
          add(sums[row], load_lanes<Words>(task.weights[i].bytes[row] + v * sizeof(Words)), x[v]);
        }
      }
    }
    for (std::size_t row = 0; row < tile_side; ++row) {
      auto sum = static_cast<std::uint32_t>(task.scales->offsets[token]);
      for (std::size_t lane = 0; lane < width; ++lane) sum += sums[row][lane];
      __builtin_memset(task.sums->values[row] + token + 1, 0, (most_lanes - 1) * sizeof sum);
      task.sums->values[row][token] = static_cast<std::int32_t>(sum);
    }
  }
}

/// Multiplies one span of inputs, for `vectors` vectors of tokens, by `rows` rows of weights. Calls
/// take(i, sums) with each vector of sums, row after row.
template <class Isa, std::size_t rows, std::size_t vectors, class Take>
[[gnu::always_inline]] inline void multiply_span(const std::uint8_t* weights,
                                                 const InputTile& inputs, std::size_t span,
                                                 std::size_t token, const Take& take) {
  using Words = typename Isa::Words;
  constexpr std::size_t width = sizeof(Words) / 4;
  const std::int8_t* values = inputs.values[span * run_span / 4][token];
  asm("" : "+r"(values));  // Else the compiler keeps a pointer for every load on the stack.
  Words runs[rows * vectors], x[vectors];
#pragma GCC unroll 16
  for (std::size_t i = 0; i < rows * vectors; ++i) {
    runs[i] = load_lanes<Words>(inputs.run_offsets[span][token + i % vectors * width]);
  }
#pragma GCC unroll 8
  for (std::size_t k = 0; k < run_span; k += 4) {
    for (std::size_t v = 0; v < vectors; ++v) {
      x[v] = load_lanes<Words>(values + k * strip_tokens + v * sizeof(Words));
    }
#pragma GCC unroll 8
    for (std::size_t r = 0; r < rows; ++r) {
      const auto w = four_weights<Words>(weights + r * tile_side + k);
      if constexpr (requires { Isa::add_pairs(runs, w, x); }) {
        Isa::add_pairs(runs + r * vectors, w, x);
      } else {
        for (std::size_t v = 0; v < vectors; ++v) Isa::add_pairs(runs[r * vectors + v], w, x[v]);
      }
    }
  }
#pragma GCC unroll 16
  for (std::size_t i = 0; i < rows * vectors; ++i) take(i, Isa::widen(runs[i]));
}

/// Adds one tile of inputs to `rows` rows of sums, for `vectors` vectors of tokens.
template <class Isa, std::size_t rows, std::size_t vectors>
[[gnu::always_inline]] inline void add_runs(const std::uint8_t* weights, const InputTile& inputs,
                                            std::size_t token, std::int32_t* sums) {
  using Words = typename Isa::Words;
#pragma GCC unroll 1
  for (std::size_t span = 0; span < tile_side / run_span; ++span, weights += run_span) {
    asm volatile("" : "+r"(sums));  // Else the compiler keeps a second copy of them on the stack.
    multiply_span<Isa, rows, vectors>(weights, inputs, span, token, [&](std::size_t i, Words add) {
      std::int32_t* const at = sums + i / vectors * strip_tokens + i % vectors * sizeof(Words) / 4;
      store_lanes(at, load_lanes<Words>(at) + add);
    });
  }
}

/// With 32 registers, the sums of four rows stay in them for the tiles [first, end).
template <class Isa, std::size_t vectors>
[[gnu::noinline]] void add_tiles_in_registers(const MultiplyTask& task, std::size_t first,
                                              std::size_t end) {
  using Words = typename Isa::Words;
  constexpr std::size_t rows = 4, width = sizeof(Words) / 4;
  for (std::size_t row = 0; row < tile_side; row += rows) {
    const auto place = [&](std::size_t i) {
      return task.sums->values[row + i / vectors] + i % vectors * width;
    };
    // The last rows ask for the first ones of the tiles that come next.
    const std::size_t ahead =
        rows * tile_side + (row + rows < tile_side ? 0 : (end - first - 1) * sizeof(WeightTile));
    Words sums[rows * vectors] = {};
#pragma GCC unroll 16
    for (std::size_t i = 0; i < rows * vectors && first > 0; ++i)
      sums[i] = load_lanes<Words>(place(i));
    for (std::size_t tile = first; tile < end; ++tile) {
      const std::uint8_t* weights = task.weights[tile].bytes[row];
      for (std::size_t r = 0; r < rows; ++r) __builtin_prefetch(weights + ahead + r * tile_side);
#pragma GCC unroll 1
      for (std::size_t span = 0; span < tile_side / run_span; ++span, weights += run_span) {
        multiply_span<Isa, rows, vectors>(weights, task.inputs[tile], span, 0,
                                          [&](std::size_t i, Words add) { sums[i] += add; });
      }
    }
#pragma GCC unroll 16
    for (std::size_t i = 0; i < rows * vectors; ++i) store_lanes(place(i), sums[i]);
  }
}

template <class Isa, std::size_t rows, std::size_t vectors>
[[gnu::noinline]] void add_tile_by_pairs(const WeightTile& weights, const InputTile& inputs,
                                         std::size_t token, TileSums& sums) {
  constexpr std::size_t rest = tile_side % rows, whole = tile_side - rest;
  for (std::size_t row = 0; row < whole; row += rows) {
    if (token == 0) prefetch_rows(weights, row, rows);
    add_runs<Isa, rows, vectors>(weights.bytes[row], inputs, token, sums.values[row] + token);
  }
  if constexpr (rest > 0) {
    add_runs<Isa, rest, vectors>(weights.bytes[whole], inputs, token, sums.values[whole] + token);
  }
}

/// Multiplies with vpmaddubsw.
template <class Isa>
void multiply_by_pairs(const MultiplyTask& task) {
  using Words = typename Isa::Words;
  constexpr std::size_t width = sizeof(Words) / 4;
  if (task.tokens <= most_single_tokens) {
    return multiply_singly<Words>(task, [](Words& sums, const Words& w, const Words& x) {
      Words pairs{};
      Isa::add_pairs(pairs, w, x);
      sums += Isa::widen(pairs);
    });
  }
  if constexpr (2 * width == strip_tokens) {
    constexpr std::size_t cached_tiles = 6;
    for (std::size_t first = 0; first < task.count; first += cached_tiles) {
      const std::size_t end = smaller(task.count, first + cached_tiles);
      task.tokens > width ? add_tiles_in_registers<Isa, 2>(task, first, end)
                          : add_tiles_in_registers<Isa, 1>(task, first, end);
    }
  } else {
    *task.sums = {};
    for (std::size_t i = 0; i < task.count; ++i) {
      for (std::size_t token = 0; token < task.tokens; token += 2 * width) {
        token + width < task.tokens
            ? add_tile_by_pairs<Isa, 6, 2>(task.weights[i], task.inputs[i], token, *task.sums)
            : add_tile_by_pairs<Isa, 8, 1>(task.weights[i], task.inputs[i], token, *task.sums);
      }
    }
  }
}

template <class Isa, std::size_t rows, std::size_t vectors>
[[gnu::noinline]] void add_tile_by_quads(const WeightTile& weights, const InputTile& inputs,
                                         std::size_t token, TileSums& sums) {
  using Words = typename Isa::Words;
  constexpr std::size_t width = sizeof(Words) / 4;
  for (std::size_t row = 0; row < tile_side; row += rows) {
    if (token == 0) prefetch_rows(weights, row, rows);
    const auto place = [&](std::size_t i) {
      return sums.values[row + i / vectors] + token + i % vectors * width;
    };
    Words own[rows * vectors];
#pragma GCC unroll 16
    for (std::size_t i = 0; i < rows * vectors; ++i) own[i] = load_lanes<Words>(place(i));
#pragma GCC unroll 1
    for (std::size_t quad = 0; quad < tile_side / 4; ++quad) {
#pragma GCC unroll 16
      for (std::size_t i = 0; i < rows * vectors; ++i) {
        Isa::add_quads(own[i], four_weights<Words>(weights.bytes[row + i / vectors] + 4 * quad),
                       load_lanes<Words>(inputs.values[quad][token + i % vectors * width]));
      }
    }
#pragma GCC unroll 16
    for (std::size_t i = 0; i < rows * vectors; ++i) store_lanes(place(i), own[i]);
  }
}

/// Starts every row of the sums with the offsets of the tokens.
inline void start_with_offsets(const MultiplyTask& task) {
  for (auto& row : task.sums->values) __builtin_memcpy(row, task.scales->offsets, sizeof row);
}

/// Multiplies with vpdpbusd, `rows` rows by two vectors of tokens at a time.
template <class Isa, std::size_t rows>
void multiply_by_quads(const MultiplyTask& task) {
  using Words = typename Isa::Words;
  constexpr std::size_t width = sizeof(Words) / 4;
  if (task.tokens <= most_single_tokens) {
    return multiply_singly<Words>(
        task, [](Words& sums, const Words& w, const Words& x) { Isa::add_quads(sums, w, x); });
  }
  start_with_offsets(task);
  for (std::size_t i = 0; i < task.count; ++i) {
    for (std::size_t token = 0; token < task.tokens; token += 2 * width) {
      token + width < task.tokens
          ? add_tile_by_quads<Isa, rows, 2>(task.weights[i], task.inputs[i], token, *task.sums)
          : add_tile_by_quads<Isa, 8, 1>(task.weights[i], task.inputs[i], token, *task.sums);
    }
  }
}

/// Multiplies with tdpbusd. Registers 0 to 3 hold 32 rows of sums, 4 and 5 weights, 6 and 7 inputs.
template <class Tiles>
void multiply_by_tiles(const MultiplyTask& task) {
  constexpr std::size_t stride = 4 * strip_tokens;
  Tiles tiles;
  Tiles::enter();
  for (std::size_t row = 0; row < tile_side; row += 32) {
    tiles.template load<0>(task.scales->offsets, 0);
    tiles.template load<1>(task.scales->offsets + 16, 0);
    tiles.template load<2>(task.scales->offsets, 0);
    tiles.template load<3>(task.scales->offsets + 16, 0);
    for (std::size_t i = 0; i < task.count; ++i) {
      tiles.template load<4>(task.weights[i].bytes[row], tile_side);
      tiles.template load<6>(task.inputs[i].values[0][0], stride);
      tiles.template dpbusd<0, 4, 6>();
      tiles.template load<5>(task.weights[i].bytes[row + 16], tile_side);
      tiles.template dpbusd<2, 5, 6>();
      if (task.tokens <= 16) continue;
      tiles.template load<7>(task.inputs[i].values[0][16], stride);
      tiles.template dpbusd<1, 4, 7>();
      tiles.template dpbusd<3, 5, 7>();
    }
    tiles.template store<0>(task.sums->values[row], stride);
    tiles.template store<1>(task.sums->values[row] + 16, stride);
    tiles.template store<2>(task.sums->values[row + 16], stride);
    tiles.template store<3>(task.sums->values[row + 16] + 16, stride);
  }
  Tiles::leave();
}

}  // namespace
}  // namespace hippocrypt::gemm_kernels
