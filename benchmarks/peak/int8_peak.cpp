// Prints the multiply-adds per second of the int8 kernel on all processors, on data that stays in
// the first cache. encoder_speed.py divides by it.
#include <chrono>
#include <cstddef>
#include <iostream>
#include <vector>

#include "base/gemm/packed_matrix.hpp"
#include "base/parallel.hpp"

int main() {
  using namespace hippocrypt::gemm_kernels;
  constexpr std::size_t tiles = 3, calls = 10'000, pieces = 20;
  const std::size_t threads = hippocrypt::machine_threads();
  const auto began = std::chrono::steady_clock::now();
  hippocrypt::run_pieces(pieces * threads, threads, [](std::size_t, std::size_t) {
    const std::vector<WeightTile> weights(tiles + 1);  // The kernel prefetches one more.
    const std::vector<InputTile> inputs(tiles);
    const StripScales scales{};
    TileSums sums{};
    const Int8Kernel& kernel = hippocrypt::int8_kernel();
    for (std::size_t call = 0; call < calls; ++call)
      kernel.multiply({weights.data(), inputs.data(), tiles, strip_tokens, &scales, &sums});
  });
  const std::chrono::duration<double> time = std::chrono::steady_clock::now() - began;
  const std::size_t work = pieces * threads * calls * tiles * tile_side * tile_side * strip_tokens;
  std::cout << static_cast<double>(work) / time.count() << '\n';
}
