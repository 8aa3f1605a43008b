#include "model/core/column_kernels.hpp"

#include <gtest/gtest.h>

#include <cmath>
#include <vector>

#include "base/cpu.hpp"

namespace hippocrypt::model::column_kernels {
namespace {

/// Returns what all kernels make of the same values, one after the other.
std::vector<float> chained_results(const Kernels& kernels, Shape shape) {
  const auto wave = [](std::size_t size, float step) {
    std::vector<float> values(size);
    for (std::size_t i = 0; i < size; ++i) values[i] = 4 * std::sin(step * static_cast<float>(i));
    return values;
  };
  const std::size_t size = shape.rows * shape.stride;
  auto x = wave(size, 0.7F), y = wave(size, 0.2F), dx = wave(size, 1.3F);
  const auto gain = wave(shape.rows, 0.9F);
  std::vector<float> inverse_rms(shape.stride);
  kernels.add_bias(shape, gain.data(), x.data());
  kernels.layer_norm(
      {shape, x.data(), gain.data(), gain.data(), 1e-5F, y.data(), inverse_rms.data()});
  kernels.layer_norm_backward(
      {shape, x.data(), gain.data(), inverse_rms.data(), y.data(), dx.data()});
  kernels.gelu_backward(shape, x.data(), dx.data());
  kernels.gelu(shape, y.data(), y.data());
  kernels.softmax(shape, 0.5F, y.data());
  x.insert(x.end(), y.begin(), y.end());
  x.insert(x.end(), dx.begin(), dx.end());
  return x;
}

TEST(ColumnKernelsTest, ACausalSoftmaxHasTheBitsOfEachColumnByItself) {
  for (const Kernels* kernels : {&portable_columns, &chosen()}) {
    for (const Shape shape : {Shape{2, 2, 16}, Shape{40, 19, 32}, Shape{48, 48, 48}}) {
      std::vector<float> scores(shape.rows * shape.stride);
      for (std::size_t i = 0; i < scores.size(); ++i)
        scores[i] = 9 * std::sin(static_cast<float>(i));
      std::vector<float> causal = scores;
      kernels->causal_softmax(shape, 0.5F, causal.data());
      for (std::size_t c = 0; c < shape.columns; ++c) {
        const std::size_t seen = shape.rows - shape.columns + c + 1;
        std::vector<float> alone(shape.rows);
        for (std::size_t r = 0; r < seen; ++r) alone[r] = scores[r * shape.stride + c];
        std::vector<float> single = alone;
        kernels->softmax({seen, 1, 1}, 0.5F, alone.data());
        kernels->single_softmax(seen, 0.5F, single.data());
        EXPECT_EQ(single, alone);
        for (std::size_t r = 0; r < shape.rows; ++r)
          EXPECT_EQ(causal[r * shape.stride + c], alone[r]);
      }
    }
  }
}

TEST(ColumnKernelsTest, EveryInstructionSetGivesTheSameBitsForAnyWidth) {
  std::vector<const Kernels*> others{&chosen()};
#if defined(__x86_64__)
  if (missing_feature(SimdLevel::avx2) == nullptr) others.push_back(&avx2_columns);
#endif
  for (const std::size_t columns : {1U, 7U, 16U, 33U, 130U}) {
    const Shape shape{19, columns, columns + 3};
    for (const Kernels* kernels : others)
      EXPECT_EQ(chained_results(*kernels, shape), chained_results(portable_columns, shape))
          << columns;
  }
}

}  // namespace
}  // namespace hippocrypt::model::column_kernels
