#include <gtest/gtest.h>

#include "crypto/server/kernel_choice.hpp"
#include "tests/crypto/product_case.hpp"

namespace hippocrypt::crypto {

namespace kernel_race_test {

/// A real kernel that does its work fifty times if the matrix is narrow, or if it is not.
class Handicapped final : public PackedWeights {
 public:
  Handicapped(Int8MatrixView weights, bool if_narrow)
      : real_{product_kernels().back().pack(weights)},
        times_{(weights.in < 128) == if_narrow ? 50 : 1} {}
  std::size_t out() const override { return real_->out(); }
  std::size_t in() const override { return real_->in(); }
  const char* kernel_name() const override { return "handicapped"; }
  std::size_t memory_bytes() const override { return real_->memory_bytes(); }

 private:
  void run(std::span<const ProductInput> inputs, WireFormat format, std::size_t /*threads*/,
           std::span<const WritableBytes> answers) const override {
    for (int i = 0; i < times_; ++i) EXPECT_TRUE(real_->multiply_into(inputs, format, 1, answers));
  }
  std::unique_ptr<PackedWeights> real_;
  int times_;
};

template <bool if_narrow>
std::unique_ptr<PackedWeights> pack_handicapped(Int8MatrixView weights) {
  return std::make_unique<Handicapped>(weights, if_narrow);
}

TEST(KernelRaceTest, TheShapeDecidesWhoWins) {
  const ProductKernel for_wide{"wide", "", nullptr, pack_handicapped<true>};
  const ProductKernel for_narrow{"narrow", "", nullptr, pack_handicapped<false>};
  EXPECT_TRUE(is_clearly_faster(for_narrow, for_wide, 1024, 64));
  EXPECT_FALSE(is_clearly_faster(for_narrow, for_wide, 256, 256));
}

TEST(KernelRaceTest, AMeasuredShapeGetsOneKernelAndTheRightAnswer) {
  const ProductCase test{{600, 520, 2}};
  const ProductKernel& chosen = chosen_kernel(600, 520);
  ASSERT_EQ(chosen.missing(), nullptr);
  const auto packed = pack_weights(test.view()).value();
  EXPECT_STREQ(packed->kernel_name(), chosen.name);
  EXPECT_EQ(packed->multiply(test.body, 2, 1).value(), test.reference());
}

}  // namespace kernel_race_test

}  // namespace hippocrypt::crypto
