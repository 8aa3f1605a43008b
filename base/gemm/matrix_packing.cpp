// pack_matrix() of packed_matrix.hpp. With D and S diagonal and H a Hadamard matrix in blocks,
//   W = D_out · H · D_row · Q · H · S_in + the exact columns,
// where Q has the integers.

#include <algorithm>
#include <cmath>
#include <cstring>
#include <numeric>
#include <vector>

#include "base/gemm/packed_matrix.hpp"
#include "base/parallel.hpp"

namespace hippocrypt {
namespace {

/// A larger norm of a run of weights would leave too little of 2^15 to the activations.
constexpr float weight_run_limit = 200;

/// Transforms 64 rows of `width` values each, without normalising.
void hadamard_of_rows(float* values, std::size_t width) {
  for (std::size_t half = width; half < gemm_kernels::tile_side * width; half *= 2) {
    for (float* a = values; a < values + gemm_kernels::tile_side * width; a += 2 * half) {
      for (std::size_t i = 0; i < half; ++i) {
        const float sum = a[i] + a[i + half];
        a[i + half] = a[i] - a[i + half];
        a[i] = sum;
      }
    }
  }
}

/// Returns the largest squared norm of a run among 64 values that lie `step` apart.
template <class Value>
auto largest_run(const Value* values, std::size_t step) {
  decltype(Value{} * Value{}) runs[4] = {};
#pragma GCC unroll 64
  for (std::size_t i = 0; i < gemm_kernels::tile_side; ++i) {
    runs[i / gemm_kernels::run_span * 2 + i / 2 % 2] += values[i * step] * values[i * step];
  }
  return std::max(std::max(runs[0], runs[1]), std::max(runs[2], runs[3]));
}

/// Keeps scales within a factor of 64 of their median, so that an unused channel gets a sane one.
void limit_scales(std::span<float> scales) {
  std::vector<float> sorted;
  std::ranges::copy_if(scales, std::back_inserter(sorted),
                       [](float scale) { return std::isnormal(scale); });
  std::ranges::sort(sorted);
  const float median = sorted.empty() ? 1 : sorted[sorted.size() / 2];
  for (float& scale : scales) {
    scale = std::isnan(scale) ? 1 : std::clamp(scale / median, 1.0F / 64, 64.0F);
  }
}

/// Returns (X·Xᵀ + λ·diag(X·Xᵀ))⁻¹·X, by Gauss-Jordan elimination. A row of zeros stays one.
Matrix ridge_inverse(const Matrix& x) {
  constexpr double lambda = 0.01;
  const std::size_t n = x.rows();
  MatrixT<double> system{n, n + x.cols()};
  for (std::size_t i = 0; i < n; ++i) {
    std::ranges::copy(x.row(i), &system(i, n));
    for (std::size_t j = 0; j < n; ++j) {
      for (std::size_t t = 0; t < x.cols(); ++t) system(i, j) += double{x(i, t)} * double{x(j, t)};
    }
    system(i, i) = system(i, i) * (1 + lambda) + 1e-20;
  }
  for (std::size_t i = 0; i < n; ++i) {
    for (std::size_t j = 0; j < n; ++j) {
      const double factor = j == i ? 0 : system(j, i) / system(i, i);
      for (std::size_t c = 0; c < system.cols(); ++c) system(j, c) -= factor * system(i, c);
    }
  }
  Matrix inverse{n, x.cols()};
  for (std::size_t i = 0; i < inverse.size(); ++i) {
    const std::size_t row = i / x.cols();
    inverse.data()[i] = static_cast<float>(system(row, n + i % x.cols()) / system(row, row));
  }
  return inverse;
}

class MatrixPacker {
 public:
  MatrixPacker(ConstMatrixView weights, Precision precision, std::span<std::uint8_t> to,
               std::size_t threads)
      : weights_{weights},
        layout_{weights.rows(), weights.cols(), precision},
        to_{to},
        threads_{threads} {
    HIPPOCRYPT_CHECK(to.size() == layout_.size);
    std::memset(to.data(), 0, to.size());
  }

  void pack(ConstMatrixView samples, double unseen_energy) {
    HIPPOCRYPT_CHECK(samples.rows() == layout_.cols);
    const std::vector<double> energies = row_energies(samples);
    std::vector<double> sorted = energies;
    std::ranges::sort(sorted);
    scale_inputs(energies, unseen_energy * sorted[sorted.size() / 2]);
    keep_exact(energies);
    scale_outputs();
    std::vector<int> forward(layout_.row_tiles, 1), backward(layout_.row_tiles, 1);
    run_pieces(layout_.row_tiles, threads_, [&](std::size_t block, std::size_t) {
      Matrix steps = rotated_block(block);
      choose_units(block, steps);
      round_block(block, steps, forward[block], backward[block]);
      if (layout_.precision != Precision::wide_both) return;
      int unused = 0;
      round_block(layout_.row_tiles + block, steps, forward[block], unused);
    });
    const auto limit = [](const std::vector<int>& squares) {
      return static_cast<float>(32767 / std::sqrt(std::ranges::max(squares)));
    };
    header_.forward_run_limit = limit(forward);
    header_.backward_run_limit = limit(backward);
    std::memcpy(to_.data(), &header_, sizeof header_);
    correct_exact_weights(samples);
  }

 private:
  static constexpr std::size_t side = gemm_kernels::tile_side;

  float* floats(std::size_t place) const {
    return static_cast<float*>(static_cast<void*>(to_.data() + place));
  }

  /// Adds to the exact columns what predicts the rounding error of the others, by least squares.
  /// Tokens with massive activations are nearly alike, so most of their error goes.
  void correct_exact_weights(ConstMatrixView samples) const {
    const std::size_t count = layout_.exact_channels;
    Matrix chosen{count, samples.cols()};
    for (std::size_t k = 0; k < count; ++k) {
      std::ranges::copy(samples.row(header_.channels[k]), chosen.row(k).begin());
    }
    // The error is linear, so it is needed only for these combinations of the samples.
    Matrix probes{layout_.cols, count}, rounded{layout_.rows, count}, wanted{layout_.rows, count};
    gemm<float>(Transpose::no, samples, Transpose::yes, ridge_inverse(chosen), probes.view());
    const PackedLayout first_bytes{layout_.rows, layout_.cols, Precision::wide_inputs};
    float* const exact = floats(first_bytes.exact_weights);
    std::memmove(exact, floats(layout_.exact_weights), wanted.size() * sizeof(float));
    const PackedMatrix packed =
        PackedMatrix::view(to_.first(first_bytes.size), first_bytes).value();
    if (!packed.multiply(Transpose::no, probes, rounded.view(), threads_)) return;
    gemm<float>(Transpose::no, weights_, Transpose::no, probes, wanted.view());
    for (std::size_t i = 0; i < wanted.size(); ++i)
      exact[i] += wanted.data()[i] - rounded.data()[i];
  }

  /// Gives the weights and the activations of each channel the same size.
  void scale_inputs(std::span<const double> energies, double unseen) {
    const std::span scales{floats(layout_.input_scales), layout_.cols};
    run_ranges(layout_.cols, 1024, threads_, [&](std::size_t begin, std::size_t count) {
      for (std::size_t r = 0; r < layout_.rows; ++r) {
        const float* const row = weights_.row(r).data();
        for (std::size_t c = begin; c < begin + count; ++c) scales[c] += row[c] * row[c];
      }
    });
    for (std::size_t c = 0; c < scales.size(); ++c) {
      scales[c] =
          static_cast<float>(std::sqrt(std::sqrt(double{scales[c]} / (energies[c] + unseen))));
    }
    limit_scales(scales);
    for (const float scale : scales) divisors_.push_back(1 / scale);
  }

  void keep_exact(std::span<const double> energies) {
    std::vector<std::uint32_t> channels(layout_.cols);
    std::iota(channels.begin(), channels.end(), 0U);
    std::ranges::stable_sort(channels, [&](auto a, auto b) { return energies[a] > energies[b]; });
    float* const exact = floats(layout_.exact_weights);
    for (std::size_t k = 0; k < layout_.exact_channels; ++k) {
      const std::uint32_t channel = header_.channels[k] = channels[k];
      floats(layout_.input_scales)[channel] = divisors_[channel] = 0;
      for (std::size_t r = 0; r < layout_.rows; ++r) {
        exact[r * layout_.exact_channels + k] = weights_(r, channel);
      }
    }
  }

  /// Evens the rows out halfway, since the rotation spreads the error of large rows to small ones.
  void scale_outputs() {
    const std::span scales{floats(layout_.output_scales), layout_.rows};
    run_pieces(layout_.rows, threads_, [&](std::size_t r, std::size_t) {
      float squares = 0;
      for (std::size_t c = 0; c < layout_.cols; ++c) {
        const float value = weights_(r, c) * divisors_[c];
        squares += value * value;
      }
      scales[r] = std::sqrt(std::sqrt(squares));
    });
    limit_scales(scales);
  }

  /// Returns 64 rows, scaled and rotated on both sides, as [column][row].
  Matrix rotated_block(std::size_t block) const {
    Matrix rotated{layout_.column_tiles * side, side};
    const std::size_t first = block * side, rows = std::min(side, layout_.rows - first);
    for (std::size_t column = 0; column < layout_.cols; column += side) {
      const std::size_t columns = std::min(side, layout_.cols - column);
      float tile[side][side] = {};
      for (std::size_t r = 0; r < rows; ++r) {
        const float* const row = &weights_(first + r, column);
        const float factor = 1 / (floats(layout_.output_scales)[first + r] * side * side);
        for (std::size_t c = 0; c < columns; ++c)
          tile[r][c] = row[c] * divisors_[column + c] * factor;
      }
      hadamard_of_rows(tile[0], side);
      for (std::size_t c = 0; c < side; ++c) {
        for (std::size_t r = 0; r < side; ++r) rotated(column + c, r) = tile[r][c];
      }
      hadamard_of_rows(&rotated(column, 0), side);
    }
    return rotated;
  }

  /// Chooses the unit of each row of a block, and divides the row by it.
  void choose_units(std::size_t block, Matrix& rotated) const {
    float largest[side] = {}, runs[side] = {};
    for (std::size_t c = 0; c < rotated.rows(); ++c) {
      for (std::size_t r = 0; r < side; ++r)
        largest[r] = std::max(largest[r], std::abs(rotated(c, r)));
      for (std::size_t r = 0; r < side && c % side == 0; ++r) {
        runs[r] = std::max(runs[r], largest_run(&rotated(c, r), side));
      }
    }
    float inverses[side] = {};
    for (std::size_t r = 0; r < side; ++r) {
      const float unit = std::max(largest[r] / 127, std::sqrt(runs[r]) / weight_run_limit);
      if (!std::isnormal(unit)) continue;
      floats(layout_.row_units)[block * side + r] = unit;
      inverses[r] = 1 / unit;
    }
    for (std::size_t c = 0; c < rotated.rows(); ++c) {
      for (std::size_t r = 0; r < side; ++r) rotated(c, r) *= inverses[r];
    }
  }

  /// Writes a row of tiles, leaves in `steps` what a second byte would hold, and raises the largest
  /// squared norm of a run in each direction.
  void round_block(std::size_t block, Matrix& steps, int& forward, int& backward) const {
    constexpr float rounder = 12582912.0F;  // Adding 1.5·2^23 leaves an integer in the low bits.
    for (std::size_t i = 0; i < layout_.column_tiles; ++i) {
      std::int8_t levels[side][side];  // [column][row]
      for (std::size_t c = 0; c < side; ++c) {
        for (std::size_t r = 0; r < side; ++r) {
          float& value = steps(i * side + c, r);
          const float shifted = value + rounder;
          value = (value - (shifted - rounder)) * PackedLayout::second_byte_steps;
          levels[c][r] = static_cast<std::int8_t>(__builtin_bit_cast(std::int32_t, shifted));
        }
      }
      std::uint8_t* const tile =
          &to_[layout_.tiles + (block * layout_.column_tiles + i) * side * side];
      for (std::size_t r = 0; r < side; ++r) {
        forward = std::max(forward, largest_run(&levels[0][r], side));
        backward = std::max(backward, largest_run(levels[r], 1));
        for (std::size_t c = 0; c < side; ++c)
          tile[r * side + c] = static_cast<std::uint8_t>(levels[c][r] + 128);
      }
    }
  }

  const ConstMatrixView weights_;
  const PackedLayout layout_;
  const std::span<std::uint8_t> to_;
  const std::size_t threads_;
  PackedLayout::Header header_{};
  std::vector<float> divisors_;  ///< the inverses of the input scales; 0 for an exact channel
};

}  // namespace

std::vector<double> row_energies(ConstMatrixView x) {
  std::vector<double> sums(x.rows());
  for (std::size_t r = 0; r < x.rows(); ++r) {
    for (const float value : x.row(r)) sums[r] += double{value} * double{value};
  }
  return sums;
}

void pack_matrix(ConstMatrixView weights, ConstMatrixView samples, Precision precision,
                 std::span<std::uint8_t> to, std::size_t threads, double unseen_energy) {
  MatrixPacker{weights, precision, to, threads}.pack(samples, unseen_energy);
}

}  // namespace hippocrypt
