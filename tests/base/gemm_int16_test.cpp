#include "base/gemm/gemm_int16.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/cpu.hpp"
#include "base/gemm/gemm_int16.inl"
#include "tests/support/values.hpp"

namespace hippocrypt {

namespace gemm_int16_test {

/// The tiles of AVX-512, on any machine.
struct Emulated {
  using Lanes = std::uint32_t __attribute__((vector_size(64)));
  static constexpr std::size_t rows = 12;
  static void add_pairs(Lanes& sums, const Lanes& a, const Lanes& b) {
    for (int i = 0; i < 16; ++i) {
      for (const int shift : {0, 16}) {
        sums[i] += static_cast<std::uint32_t>(static_cast<std::int16_t>(a[i] >> shift) *
                                              static_cast<std::int16_t>(b[i] >> shift));
      }
    }
  }
};

void emulated(const gemm_kernels::Operands<float>& operands, gemm_kernels::Int16Space& space) {
  gemm_kernels::Int16Block<Emulated>{operands, space}.multiply();
}

std::vector<gemm_kernels::Int16Kernel*> kernels() {
  std::vector<gemm_kernels::Int16Kernel*> all{emulated};
#if defined(__x86_64__)
  if (missing_feature(SimdLevel::avx2) == nullptr) all.push_back(gemm_kernels::avx2_int16);
  if (missing_feature(IntegerFeature::avx512_vnni) == nullptr)
    all.push_back(gemm_kernels::avx512_vnni_int16);
#endif
  return all;
}

Matrix normal(std::size_t rows, std::size_t cols, const char* label) {
  return normal_matrix(rows, cols, 1, label);
}

TEST(GemmInt16Test, AllKernelsAgreeAndAreCloseToFloats) {
  struct Shape {
    std::size_t m, k, n;
  };
  for (const Shape shape :
       {Shape{1, 1, 1}, {7, 33, 17}, {96, 640, 32}, {101, 1283, 35}, {5, 64, 530}}) {
    for (const Transpose op : {Transpose::no, Transpose::yes}) {
      const Matrix a =
          op == Transpose::no ? normal(shape.m, shape.k, "a") : normal(shape.k, shape.m, "a");
      const Matrix b = normal(shape.k, shape.n, "b");
      Matrix exact{shape.m, shape.n}, first = exact;
      gemm<float>(op, a, Transpose::no, b, exact.view());
      gemm_int16(emulated, op, a, b, first.view());
      for (std::size_t i = 0; i < exact.size(); ++i) {
        ASSERT_NEAR(first.values()[i], exact.values()[i], 1e-4 * static_cast<double>(shape.k));
      }
      for (auto* const kernel : kernels()) {
        Matrix c = normal(shape.m, shape.n, "to be overwritten");
        gemm_int16(*kernel, op, a, b, c.view());
        EXPECT_TRUE(std::ranges::equal(c.values(), first.values())) << shape.k;
      }
    }
  }
}

TEST(GemmInt16Test, TheLargestSumsDoNotWrapAndZerosStayZero) {
  constexpr std::size_t k = gemm_kernels::Int16Space::depth;
  Matrix a{k, 4}, c{4, 4};
  for (std::size_t l = 0; l < k; ++l) {
    a(l, 0) = 1;
    a(l, 1) = -1;
  }
  a(5, 2) = -1e9F;
  for (auto* const kernel : kernels()) {
    gemm_int16(*kernel, Transpose::yes, a, a, c.view());
    EXPECT_NEAR(c(0, 0) / k, 1, 8e-4);
    EXPECT_NEAR(c(0, 1) / k, -1, 8e-4);
    EXPECT_NEAR(c(2, 2), 1e18, 1e13);
    EXPECT_EQ(c(2, 3), 0);
    EXPECT_EQ(c(3, 3), 0);
  }
}

// Columns are tokens, and no patient may change the gradient of another.
TEST(GemmInt16Test, NoColumnDependsOnAnother) {
  const Matrix a = normal(13, 700, "a");
  Matrix b = normal(700, 40, "b");
  b(3, 0) = std::numeric_limits<float>::quiet_NaN();
  b(3, 1) = std::numeric_limits<float>::infinity();
  b(3, 2) = 1e12F;
  for (auto* const kernel : kernels()) {
    Matrix all{13, 40}, alone{13, 40};
    gemm_int16(*kernel, Transpose::no, a, b, all.view());
    gemm_int16(*kernel, Transpose::no, a, b.view().columns(3, 1), alone.view().columns(3, 1));
    for (std::size_t i = 0; i < 13; ++i) {
      EXPECT_TRUE(std::isnan(all(i, 0)) && std::isnan(all(i, 1)));
      EXPECT_EQ(all(i, 3), alone(i, 3));
      EXPECT_EQ(alone(i, 4), 0);
    }
  }
}

}  // namespace gemm_int16_test

}  // namespace hippocrypt
