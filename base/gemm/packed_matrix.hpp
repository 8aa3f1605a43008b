#pragma once
// A frozen matrix in 8-bit integers, for products with it and with its transpose.
//
// Rounding both weights and activations to 8 bits works only after their outliers are gone:
//   - The few input channels with the largest activations stay in float (Dettmers et al. 2022).
//   - The others are scaled, so that weights and activations share the range (Xiao et al. 2023).
//   - Inputs and outputs are rotated by Hadamard matrices of 64 (Ashkboos et al. 2024). Rotating
//     both sides lets one copy of the weights serve both directions.
// base/gemm/README.md has the reasons, and model/linear/README.md the measurements.

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "base/bytes.hpp"
#include "base/gemm/gemm.hpp"
#include "base/gemm/gemm_int8_kernel.hpp"
#include "base/matrix.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// Returns the kernels that this machine can run, the fastest first. All give the same bits.
std::span<const gemm_kernels::Int8Kernel* const> int8_kernels();
/// Returns the fastest of them, or the one that HIPPOCRYPT_KERNEL names.
const gemm_kernels::Int8Kernel& int8_kernel();

/// How precise the forward product is. The value is the number of integer products that it takes.
enum class Precision : std::uint8_t {
  bytes = 1,
  wide_inputs = 2,  ///< A second byte holds what rounding took from each activation.
  wide_both = 3     ///< The weights have such a byte too.
};

/// Where the parts of a packed matrix lie, in bytes from its start. Each is aligned to 64.
struct PackedLayout {
  static constexpr std::size_t most_exact_channels = 16;
  /// The second byte of a weight counts in units of 1 / this.
  static constexpr float second_byte_steps = 64;
  struct Header {
    float forward_run_limit, backward_run_limit;
    std::uint32_t channels[most_exact_channels];  ///< the exact ones
  };

  PackedLayout(std::size_t row_count, std::size_t column_count, Precision forward);

  Precision precision;
  std::size_t rows, cols, row_tiles, column_tiles, exact_channels;
  std::size_t input_scales;   ///< a float for each column, applied outside the rotation
  std::size_t output_scales;  ///< a float for each row, applied outside the rotation
  std::size_t row_units;      ///< a float for each rotated row
  std::size_t exact_weights;  ///< floats (rows, exact_channels)
  std::size_t tiles;          ///< [row tile][column tile], and then the same for the second bytes
  std::size_t size;
};

/// Returns the sum of the squares of each row.
std::vector<double> row_energies(ConstMatrixView x);

/// Packs finite `weights`. `samples` (cols, any number) are typical inputs, which must be finite.
/// `to` has PackedLayout::size bytes and is aligned to 64. Each channel is scaled as if it had
/// `unseen_energy` times the median energy on top, for the rare activations that the samples miss.
void pack_matrix(ConstMatrixView weights, ConstMatrixView samples, Precision precision,
                 std::span<std::uint8_t> to, std::size_t threads, double unseen_energy = 0);

/// A view of what pack_matrix() wrote. Any number of threads may use it.
class PackedMatrix {
 public:
  /// `bytes` must outlive the view and be aligned to 64. Errors: malformed.
  static Result<PackedMatrix> view(ByteView bytes, const PackedLayout& layout);

  std::size_t rows() const { return layout_.rows; }
  std::size_t cols() const { return layout_.cols; }

  /// Writes y = op(W)·x. The bits of a column of y depend on that column of x alone. Returns false
  /// if a column is not finite or has a norm above about 1e18; its result is then NaN. `finish`
  /// gets every part of y once, while it is in the cache, on the thread that has computed it.
  bool multiply(Transpose transpose, ConstMatrixView x, MatrixView y, std::size_t threads = 1,
                const gemm_kernels::Int8Kernel& kernel = int8_kernel(),
                const PartSinkT<float>& finish = {}) const;

 private:
  class Product;
  PackedMatrix(const std::uint8_t* bytes, const PackedLayout& layout,
               const PackedLayout::Header& header)
      : bytes_{bytes}, layout_{layout}, header_{header} {}

  const std::uint8_t* bytes_;
  PackedLayout layout_;
  PackedLayout::Header header_;
};

}  // namespace hippocrypt
