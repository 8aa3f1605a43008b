#include "base/gemm/packed_matrix.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <memory>
#include <vector>

#include "base/cpu.hpp"
#include "base/parallel.hpp"

namespace hippocrypt {
namespace {

using gemm_kernels::InputTile;
using gemm_kernels::Int8Kernel;
using gemm_kernels::strip_tokens;
using gemm_kernels::StripScales;
using gemm_kernels::tile_side;
using gemm_kernels::WeightTile;

std::size_t count_of(std::size_t total, std::size_t each) { return (total + each - 1) / each; }

}  // namespace

std::span<const Int8Kernel* const> int8_kernels() {
  static const std::vector<const Int8Kernel*> kernels = [] {
    std::vector<const Int8Kernel*> found;
    const auto add = [&found](auto needed, const Int8Kernel& kernel) {
      if (missing_feature(needed) == nullptr) found.push_back(&kernel);
    };
#if defined(__x86_64__)
    add(IntegerFeature::amx, gemm_kernels::amx_int8);
    add(IntegerFeature::avx512_vnni, gemm_kernels::avx512_vnni_int8);
    add(IntegerFeature::avx_vnni, gemm_kernels::avx_vnni_int8);
    add(SimdLevel::avx512, gemm_kernels::avx512_int8);
    add(SimdLevel::avx2, gemm_kernels::avx2_int8);
#else
    add(IntegerFeature::neon_i8mm, gemm_kernels::neon_i8mm_int8);
    add(IntegerFeature::neon_dot, gemm_kernels::neon_dot_int8);
    add(SimdLevel::neon, gemm_kernels::neon_int8);
#endif
    add(SimdLevel::portable, gemm_kernels::portable_int8);
    return found;
  }();
  return kernels;
}

const Int8Kernel& int8_kernel() {
  const std::string& asked = kernel_setting().product;
  for (const Int8Kernel* kernel : int8_kernels()) {
    if (asked.empty() || asked == kernel->name) return *kernel;
  }
  check_failed(__FILE__, __LINE__, "int8 kernel", asked);
}

PackedLayout::PackedLayout(std::size_t row_count, std::size_t column_count, Precision forward)
    : precision{forward},
      rows{row_count},
      cols{column_count},
      row_tiles{count_of(rows, tile_side)},
      column_tiles{count_of(cols, tile_side)},
      exact_channels{std::min(most_exact_channels, cols / 16)},
      input_scales{64 * count_of(sizeof(Header), 64)},
      output_scales{input_scales + column_tiles * tile_side * sizeof(float)},
      row_units{output_scales + row_tiles * tile_side * sizeof(float)},
      exact_weights{row_units + row_tiles * tile_side * sizeof(float)},
      tiles{exact_weights + row_tiles * tile_side * exact_channels * sizeof(float)},
      size{tiles + row_tiles * column_tiles * sizeof(WeightTile)} {
  if (precision != Precision::wide_both) return;
  // The layout of a lower precision stays whole, with exact columns that correct its rounding.
  const std::size_t exact_bytes = tiles - exact_weights;
  exact_weights = size + (size - tiles);
  size = exact_weights + exact_bytes;
}

Result<PackedMatrix> PackedMatrix::view(ByteView bytes, const PackedLayout& layout) {
  HIPPOCRYPT_CHECK(reinterpret_cast<std::uintptr_t>(bytes.data()) % 64 == 0);
  PackedLayout::Header header{};
  HIPPOCRYPT_CHECK(bytes.size() == layout.size);
  std::memcpy(&header, bytes.data(), sizeof header);
  if (std::ranges::max(header.channels) >= layout.cols)
    return Error{Errc::malformed, "a packed matrix is damaged"};
  return PackedMatrix{bytes.data(), layout, header};
}

/// One call of multiply(). The inputs are rounded strip by strip, and then the outputs are computed
/// in pieces of 64 rows and some strips.
class PackedMatrix::Product {
 public:
  Product(const PackedMatrix& matrix, Transpose transpose, ConstMatrixView x, MatrixView y,
          const Int8Kernel& kernel, const PartSinkT<float>& finish)
      : matrix_{matrix},
        layout_{matrix.layout_},
        kernel_{kernel},
        finish_{finish},
        x_{x},
        y_{y},
        is_forward_{transpose == Transpose::no},
        terms_{is_forward_ ? static_cast<std::size_t>(layout_.precision) : 1},
        limbs_{std::min<std::size_t>(terms_, 2)},
        strips_{count_of(x.cols(), strip_tokens)},
        depth_{count_of(x.rows(), tile_side)},
        inputs_{std::make_unique_for_overwrite<InputTile[]>(strips_ * limbs_ * depth_)},
        scales_(strips_ * terms_),
        exact_{Matrix::for_overwrite(layout_.exact_channels, x.cols())} {}

  bool run(std::size_t threads) {
    run_pieces(strips_, threads, [this](std::size_t strip, std::size_t) { round(strip); });
    // A piece has as many strips as leave several pieces for each thread.
    const std::size_t blocks = count_of(y_.rows(), tile_side);
    const std::size_t wanted = threads == 1 ? 1 : count_of(8 * threads, blocks);
    const std::size_t width = std::min<std::size_t>(count_of(strips_, wanted), 16);
    run_pieces(blocks * count_of(strips_, width), threads, [&](std::size_t piece, std::size_t) {
      const std::size_t strip = piece / blocks * width;
      multiply(piece % blocks, strip, std::min(strips_, strip + width));
    });
    return std::ranges::all_of(scales_, [](const StripScales& scales) {
      return std::ranges::none_of(scales.units, [](float unit) { return std::isnan(unit); });
    });
  }

 private:
  const float* floats(std::size_t place) const {
    return static_cast<const float*>(static_cast<const void*>(matrix_.bytes_ + place));
  }
  const WeightTile* tile(std::size_t row, std::size_t column) const {
    const void* const tiles = matrix_.bytes_ + layout_.tiles;
    return static_cast<const WeightTile*>(tiles) + row * layout_.column_tiles + column;
  }
  ConstMatrixView exact_weights() const {
    return {floats(layout_.exact_weights), layout_.rows, layout_.exact_channels};
  }
  std::size_t tokens_of(std::size_t strip) const {
    return std::min(strip_tokens, x_.cols() - strip * strip_tokens);
  }

  void round(std::size_t strip) {
    const PackedLayout::Header& header = matrix_.header_;
    const ConstMatrixView x = x_.columns(strip * strip_tokens, tokens_of(strip));
    const auto scratch = std::make_unique_for_overwrite<WeightTile[]>(depth_);
    static_assert(sizeof(WeightTile) == tile_side * gemm_kernels::most_lanes * sizeof(float));
    kernel_.round({x.data(), x.stride(), x.rows(), x.cols(),
                   floats(is_forward_ ? layout_.input_scales : layout_.output_scales),
                   is_forward_ ? nullptr : floats(layout_.row_units),
                   is_forward_ ? header.forward_run_limit : header.backward_run_limit, limbs_,
                   static_cast<float*>(static_cast<void*>(scratch.get())),
                   &inputs_[strip * limbs_ * depth_], &scales_[strip * terms_]});
    if (terms_ == 3) {
      StripScales& third = scales_[strip * 3 + 2] = scales_[strip * 3];
      for (float& unit : third.units) unit /= PackedLayout::second_byte_steps;
    }
    const MatrixView exact = exact_.view().columns(strip * strip_tokens, x.cols());
    if (!is_forward_) return gemm<float>(Transpose::yes, exact_weights(), Transpose::no, x, exact);
    for (std::size_t k = 0; k < exact.rows(); ++k) {
      std::ranges::copy(x.row(header.channels[k]), exact.row(k).begin());
    }
  }

  std::unique_ptr<WeightTile[]> transposed_column(std::size_t column) const {
    auto tiles = std::make_unique_for_overwrite<WeightTile[]>(depth_);
    for (std::size_t i = 0; i < depth_; ++i) {
      for (const auto& row : tile(std::min(i + 1, depth_ - 1), column)->bytes) {
        __builtin_prefetch(row);
      }
      kernel_.transpose(*tile(i, column), tiles[i]);
    }
    return tiles;
  }

  void multiply(std::size_t block, std::size_t first_strip, std::size_t end_strip) const {
    const std::size_t row = block * tile_side;
    const MatrixView y = y_.row_block(row, std::min(tile_side, y_.rows() - row));
    const auto transposed = is_forward_ ? nullptr : transposed_column(block);
    gemm_kernels::TileSums sums[3];  // NOLINT(cppcoreguidelines-pro-type-member-init)
    for (std::size_t strip = first_strip; strip < end_strip; ++strip) {
      const std::size_t tokens = tokens_of(strip);
      const StripScales* const scales = &scales_[strip * terms_];
      // The lines of the result arrive in the cache while the products are computed.
      for (std::size_t r = 0; r < y.rows() && tokens > 16; ++r) {
        const float* const to = &y(r, strip * strip_tokens);
        for (const float* const at : {to, to + 16, to + tokens - 1}) __builtin_prefetch(at, 1);
      }
      // The third term is the second byte of the weights times the first of the inputs.
      for (std::size_t term = 0; term < terms_; ++term) {
        kernel_.multiply(
            {is_forward_ ? tile(block + term / 2 * layout_.row_tiles, 0) : transposed.get(),
             &inputs_[(strip * limbs_ + term % 2) * depth_], depth_, tokens, scales + term,
             &sums[term]});
      }
      kernel_.finish({sums, scales, terms_, is_forward_ ? floats(layout_.row_units) + row : nullptr,
                      floats(is_forward_ ? layout_.output_scales : layout_.input_scales) + row,
                      y.data() + strip * strip_tokens, y.stride(), y.rows(), tokens});
      const std::size_t begun = (strip - first_strip) % part_strips;
      if (begun + 1 < part_strips && strip + 1 < end_strip) continue;
      const std::size_t token = (strip - begun) * strip_tokens;
      complete(row, token, y.columns(token, begun * strip_tokens + tokens));
    }
  }

  /// Adds the exact channels to a part of the result, and hands it over.
  void complete(std::size_t row, std::size_t token, MatrixView part) const {
    const ConstMatrixView exact = exact_.view().columns(token, part.cols());
    if (is_forward_) {
      gemm<float>(Transpose::no, exact_weights().row_block(row, part.rows()), Transpose::no, exact,
                  part, true);
    }
    for (std::size_t k = 0; k < exact.rows() && !is_forward_; ++k) {
      const std::size_t channel = matrix_.header_.channels[k];
      if (channel >= row && channel < row + part.rows())
        std::ranges::copy(exact.row(k), part.row(channel - row).begin());
    }
    if (finish_) finish_(row, token, part);
  }

  static constexpr std::size_t part_strips = 3;  ///< So many fit into the first cache.

  const PackedMatrix& matrix_;
  const PackedLayout& layout_;
  const Int8Kernel& kernel_;
  const PartSinkT<float>& finish_;
  const ConstMatrixView x_;
  const MatrixView y_;
  const bool is_forward_;
  const std::size_t terms_, limbs_, strips_, depth_;
  std::unique_ptr<InputTile[]> inputs_;  ///< [strip][limb][tile]
  std::vector<StripScales> scales_;      ///< [strip][term]
  Matrix exact_;  ///< The exact channels of x in the forward product, and else those of y.
};

bool PackedMatrix::multiply(Transpose transpose, ConstMatrixView x, MatrixView y,
                            std::size_t threads, const Int8Kernel& kernel,
                            const PartSinkT<float>& finish) const {
  const bool is_forward = transpose == Transpose::no;
  HIPPOCRYPT_CHECK(x.rows() == (is_forward ? cols() : rows()));
  HIPPOCRYPT_CHECK(y.rows() == (is_forward ? rows() : cols()) && y.cols() == x.cols());
  return x.cols() == 0 || Product{*this, transpose, x, y, kernel, finish}.run(threads);
}

}  // namespace hippocrypt
