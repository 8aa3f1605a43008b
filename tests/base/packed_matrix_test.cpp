#include "base/gemm/packed_matrix.hpp"

#include <gtest/gtest.h>

#include <cmath>
#include <limits>

#include "tests/base/emulated_int8_kernels.hpp"
#include "tests/support/values.hpp"

namespace hippocrypt {
namespace packed_matrix_test {

using gemm_kernels::Int8Kernel;
using gemm_kernels::WeightTile;

/// A matrix with its packed form.
struct Packed {
  Packed(Matrix from, const Matrix& samples, Precision precision)
      : weights{std::move(from)},
        layout{weights.rows(), weights.cols(), precision},
        memory(layout.size / sizeof(WeightTile) + 1) {
    pack_matrix(weights, samples, precision, bytes(), 2);
  }
  Packed(std::size_t rows, std::size_t cols, Precision precision = Precision::bytes)
      : Packed{normal_matrix(rows, cols, 1), normal_matrix(cols, 200, 2), precision} {}

  std::span<std::uint8_t> bytes() { return {memory.front().bytes[0], layout.size}; }
  std::size_t inputs(Transpose op) const { return op == Transpose::no ? layout.cols : layout.rows; }
  Matrix times(Transpose op, ConstMatrixView x, std::size_t threads = 1,
               const Int8Kernel& kernel = int8_kernel()) {
    Matrix y = normal_matrix(layout.rows + layout.cols - inputs(op), x.cols(), 3, "overwritten");
    was_finite = PackedMatrix::view(bytes(), layout)->multiply(op, x, y.view(), threads, kernel);
    return y;
  }
  double error(Transpose op, const Matrix& x) {
    const Matrix got = times(op, x);
    Matrix want{got.rows(), got.cols()};
    gemm<float>(op, weights, Transpose::no, x, want.view());
    return relative_error(got, want);
  }

  Matrix weights;
  PackedLayout layout;
  std::vector<WeightTile> memory;
  bool was_finite = false;
};

constexpr std::array both_directions{Transpose::no, Transpose::yes};

void expect_all_kernels_agree(Packed& packed, Transpose op, const Matrix& x) {
  std::vector<Int8Kernel> kernels = gemm_kernels::emulated_int8_kernels();
  for (const Int8Kernel* kernel : int8_kernels()) kernels.push_back(*kernel);
  const Matrix want = packed.times(op, x, 1, gemm_kernels::portable_int8);
  for (const Int8Kernel& kernel : kernels) {
    EXPECT_TRUE(same_values(packed.times(op, x, 1, kernel), want)) << kernel.name << x.cols();
  }
}

TEST(PackedMatrixTest, AllKernelsGiveTheSameBits) {
  for (const Precision precision : {Precision::bytes, Precision::wide_both}) {
    Packed packed{130, 70, precision};
    for (const Transpose op : both_directions) {
      for (const std::size_t tokens : {1U, 3U, 7U, 9U, 16U, 17U, 34U, 47U}) {
        expect_all_kernels_agree(packed, op, normal_matrix(packed.inputs(op), tokens, tokens));
      }
    }
  }
}

TEST(PackedMatrixTest, InputsAlongTheWeightsDoNotOverflowSixteenBits) {
  // Equal sizes everywhere and inputs equal to rows make the bound of Cauchy-Schwarz tight.
  Matrix weights = normal_matrix(64, 64, 4);
  for (float& value : weights.values()) value = std::copysign(1.0F, value);
  for (const bool is_sparse : {false, true}) {
    for (std::size_t i = 0; is_sparse && i < weights.size(); ++i) {
      weights.data()[i] = i % 65 == 0 ? 1 : 0;  // The rotation turns this into itself.
    }
    Packed packed{weights, weights, Precision::bytes};
    Matrix rows{64, 64};
    for (std::size_t i = 0; i < rows.size(); ++i) rows.data()[i] = weights(i % 64, i / 64);
    expect_all_kernels_agree(packed, Transpose::no, rows);
    expect_all_kernels_agree(packed, Transpose::yes, weights);
    EXPECT_LT(packed.error(Transpose::no, rows), 0.03);
  }
}

TEST(PackedMatrixTest, IsCloseToFloatsAndCloserWithSecondBytes) {
  const Matrix x = normal_matrix(300, 40, 5);
  Packed coarse{200, 300};
  const double bytes = coarse.error(Transpose::no, x);
  const double wide_inputs = Packed{200, 300, Precision::wide_inputs}.error(Transpose::no, x);
  EXPECT_LT(bytes, 0.016);
  EXPECT_LT(wide_inputs, 0.8 * bytes);
  EXPECT_LT((Packed{200, 300, Precision::wide_both}.error(Transpose::no, x)), 5e-4);
  EXPECT_LT(coarse.error(Transpose::yes, normal_matrix(200, 40, 6)), 0.035);
}

TEST(PackedMatrixTest, AMassiveChannelDoesNotDrownTheOthers) {
  Matrix weights = normal_matrix(128, 256, 1), samples = normal_matrix(256, 200, 2);
  for (std::size_t r = 0; r < weights.rows(); ++r) weights(r, 77) *= 1e-4F;
  Matrix x = normal_matrix(256, 20, 3);
  for (Matrix* inputs : {&samples, &x}) {
    for (float& value : inputs->row(77)) value *= 1e4F;
  }
  EXPECT_LT((Packed{weights, samples, Precision::bytes}.error(Transpose::no, x)), 0.016);
}

TEST(PackedMatrixTest, AColumnDependsOnNothingButItself) {
  Packed packed{150, 200, Precision::wide_both};
  for (const Transpose op : both_directions) {
    Matrix x = normal_matrix(packed.inputs(op), 600, 7);
    x(3, 40) = 1e12F;
    x(5, 41) = std::numeric_limits<float>::infinity();
    const Matrix all = packed.times(op, x, 5);
    EXPECT_FALSE(packed.was_finite);
    EXPECT_FALSE(std::isfinite(all(0, 41)));
    for (const std::size_t token : {0U, 39U, 40U, 42U, 63U, 599U}) {
      const Matrix alone = packed.times(op, x.view().columns(token, 1));
      EXPECT_TRUE(packed.was_finite);
      for (std::size_t r = 0; r < all.rows(); ++r) ASSERT_EQ(all(r, token), alone(r, 0)) << token;
    }
  }
}

TEST(PackedMatrixTest, ZerosStayZeros) {
  Packed zeros{Matrix{70, 70}, Matrix{70, 5}, Precision::wide_both}, usual{70, 70};
  for (const Transpose op : both_directions) {
    EXPECT_TRUE(same_values(zeros.times(op, normal_matrix(70, 3, 1)), Matrix{70, 3}));
    EXPECT_TRUE(same_values(usual.times(op, Matrix{70, 3}), Matrix{70, 3}));
  }
}

TEST(PackedMatrixTest, RefusesAChannelOutsideTheMatrix) {
  Packed packed{64, 64};
  packed.bytes()[offsetof(PackedLayout::Header, channels)] = 64;
  EXPECT_EQ(errc_of(PackedMatrix::view(packed.bytes(), packed.layout)), Errc::malformed);
}

}  // namespace packed_matrix_test
}  // namespace hippocrypt
