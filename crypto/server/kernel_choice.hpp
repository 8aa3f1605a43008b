#pragma once
// Internal to crypto/server: which kernel packs a matrix.

#include <memory>
#include <span>

#include "crypto/server/limb_kernel.hpp"
#include "crypto/server/product.hpp"

namespace hippocrypt::crypto {

/// A way to multiply. All kernels give the same bytes.
struct ProductKernel {
  const char* name;     ///< also what packed weights report
  const char* setting;  ///< the value of HIPPOCRYPT_KERNEL that names it
  /// What this machine lacks to run it, or null.
  const char* (*missing)();
  /// `weights` must have been checked (pack_weights does).
  std::unique_ptr<PackedWeights> (*pack)(Int8MatrixView weights);
  const LimbKernel* limbs = nullptr;  ///< Only an integer kernel has it.
};

/// Every kernel of this build, the usually fastest first; the last one runs everywhere. Tests
/// compare them.
std::span<const ProductKernel> product_kernels();
/// The one that HIPPOCRYPT_KERNEL names. Otherwise it is the first that this machine runs, unless
/// the second is clearly faster for matrices of about this shape, which is measured once.
const ProductKernel& chosen_kernel(std::size_t out, std::size_t in);
/// Whether `rival` saves a tenth of the time in each of a few products of this shape.
bool is_clearly_faster(const ProductKernel& rival, const ProductKernel& favourite, std::size_t out,
                       std::size_t in);

}  // namespace hippocrypt::crypto
