#include "base/gemm/gemm_int8_scaling.inl"

namespace hippocrypt::gemm_kernels {
namespace {

void multiply_portably(const MultiplyTask& task) {
  *task.sums = {};
  for (std::size_t i = 0; i < task.count; ++i) {
    for (std::size_t token = 0; token < task.tokens; ++token) {
      std::int16_t x[tile_side];
      for (std::size_t k = 0; k < tile_side; ++k) {
        x[k] = std::int16_t{task.inputs[i].values[k / 4][token][k % 4]};
      }
      for (std::size_t row = 0; row < tile_side; ++row) {
        const std::uint8_t* const weights = task.weights[i].bytes[row];
        std::int32_t sum = 0;
        for (std::size_t k = 0; k < tile_side; ++k) {
          sum += static_cast<std::int16_t>(weights[k] - 128) * x[k];
        }
        task.sums->values[row][token] += sum;
      }
    }
  }
}

}  // namespace

constexpr Int8Kernel portable_int8 = int8_kernel_of("portable", multiply_portably);

}  // namespace hippocrypt::gemm_kernels
