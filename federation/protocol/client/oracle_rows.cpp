#include "federation/protocol/client/oracle_rows.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>

#include "base/matrix_copy.hpp"
#include "base/parallel.hpp"

namespace hippocrypt::protocol {
namespace {

constexpr std::size_t rows_a_piece = 32;

constexpr std::uint32_t magnitude_bits = 0x7fffffff, nan_bits = 0x7fc00000;

/// Calls body(row, worker) for every row.
template <class Body>
void for_each_row(std::size_t rows, std::size_t threads, const Body& body) {
  run_pieces((rows + rows_a_piece - 1) / rows_a_piece, threads,
             [&](std::size_t piece, std::size_t worker) {
               const std::size_t end = std::min(rows, (piece + 1) * rows_a_piece);
               for (std::size_t r = piece * rows_a_piece; r < end; ++r) body(r, worker);
             });
}

/// Gives the replaced columns of x the value with these bits.
void overwrite(MatrixView x, std::span<const std::uint32_t> replaced, std::uint32_t bits,
               std::size_t threads) {
  for_each_row(x.rows(), threads, [&](std::size_t r, std::size_t) {
    float* const row = x.row(r).data();
    const std::uint32_t* const masks = replaced.data();
    const std::size_t tokens = replaced.size();
    const std::uint32_t with = bits;
    for (std::size_t t = 0; t < tokens; ++t) {
      const auto own = std::bit_cast<std::uint32_t>(row[t]);
      row[t] = std::bit_cast<float>((own & ~masks[t]) | (with & masks[t]));
    }
  });
}

}  // namespace

FiniteInput::FiniteInput(ConstMatrixView x, std::span<const float> scale, std::size_t threads,
                         float limit)
    : values{Matrix::for_overwrite(x.rows(), x.cols())}, replaced(x.cols()) {
  take(x, scale, threads, limit);
}

FiniteInput::FiniteInput(Matrix&& x, std::size_t threads)
    : values{std::move(x)}, replaced(values.cols()) {
  take(values, {}, threads, safe_limit);
}

void FiniteInput::take(ConstMatrixView x, std::span<const float> scale, std::size_t threads,
                       float limit) {
  HIPPOCRYPT_CHECK(scale.empty() || scale.size() == x.rows());
  std::vector<std::vector<std::uint32_t>> found(threads, replaced);
  for_each_row(x.rows(), threads, [&](std::size_t r, std::size_t worker) {
    const float* const from = x.row(r).data();
    float* const to = values.row(r).data();
    std::uint32_t* const masks = found[worker].data();
    const float factor = scale.empty() ? 1.0F : scale[r];
    const std::size_t tokens = x.cols();
    const auto limit_bits = std::bit_cast<std::uint32_t>(limit);
    for (std::size_t t = 0; t < tokens; ++t) {
      to[t] = factor * from[t];
      // As integers, magnitudes keep their order, and NaN lies above infinity.
      const std::uint32_t magnitude = std::bit_cast<std::uint32_t>(to[t]) & magnitude_bits;
      masks[t] |= 0U - static_cast<std::uint32_t>(magnitude >= limit_bits);
    }
  });
  for (const auto& masks : found) {
    for (std::size_t t = 0; t < masks.size(); ++t) replaced[t] |= masks[t];
  }
  overwrite(values.view(), replaced, 0, threads);
}

Status FiniteInput::check() const {
  if (std::ranges::all_of(replaced, [](std::uint32_t mask) { return mask == 0; })) return {};
  return Error{Errc::not_finite,
               "an activation or gradient is infinite or not a number: the model has "
               "diverged; go back to an earlier checkpoint or lower the learning rate"};
}

void FiniteInput::mark(MatrixView y, std::size_t threads) const {
  HIPPOCRYPT_CHECK(y.cols() <= replaced.size());
  overwrite(y, std::span{replaced}.first(y.cols()), nan_bits, threads);
}

ConstMatrixView padded_columns(ConstMatrixView x, std::size_t begin, std::size_t width,
                               Matrix& store) {
  const std::size_t first = std::min(begin, x.cols());
  const std::size_t real = std::min(width, x.cols() - first);
  if (real == width) return x.columns(first, width);
  store = Matrix{x.rows(), width};
  copy_leading(x.columns(first, real), store.view().columns(0, real));
  return store;
}

void write_columns(const Matrix& tile, std::size_t begin, MatrixView y) {
  const std::size_t first = std::min(begin, y.cols());
  const std::size_t real = std::min(tile.cols(), y.cols() - first);
  copy_leading(tile, y.columns(first, real));
}

}  // namespace hippocrypt::protocol
