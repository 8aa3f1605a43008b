#pragma once
// Internal to crypto/server: how a product is cut into tasks, and its parallel run.

#include "base/shared_bytes.hpp"
#include "crypto/server/columns.hpp"
#include "crypto/server/limb_kernel.hpp"

namespace hippocrypt::crypto {

/// A cache line: what the kernels load at once.
struct alignas(64) Line {
  std::uint8_t bytes[64];
};

/// Weights as LimbKernel describes; rows and inputs are filled up with zeros.
struct LimbMatrix {
  const LimbKernel* kernel;
  std::size_t out, in;
  SharedBytes bytes = {};  ///< aligned as a Line is

  std::size_t row_blocks() const { return (out + kernel->tile_rows - 1) / kernel->tile_rows; }
  std::size_t groups() const { return (in + kernel->group_inputs - 1) / kernel->group_inputs; }
  /// Bytes of a row block's weights in one group.
  std::size_t group_bytes() const { return kernel->tile_rows * kernel->group_inputs; }
  const std::int8_t* weights(std::size_t row_block, std::size_t first_group) const {
    return reinterpret_cast<const std::int8_t*>(bytes->data()) +
           (row_block * groups() + first_group) * group_bytes();
  }
};

/// answers[i] = matrix times inputs[i], as PackedWeights::multiply_into says; answers have their
/// sizes, and at least one input has tokens.
void multiply_limbs(const LimbMatrix& matrix, std::span<const ProductInput> inputs,
                    WireFormat format, std::size_t threads, std::span<const WritableBytes> answers);

}  // namespace hippocrypt::crypto
