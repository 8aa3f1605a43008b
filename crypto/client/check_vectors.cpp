#include "crypto/client/check_vectors.hpp"

#include <algorithm>
#include <vector>

namespace hippocrypt::crypto {
namespace {

constexpr std::size_t all_vectors = rough_vectors + exact_vectors;

/// The sum of twelve numbers of five bits has a variance of 1023 and needs no table or branch.
std::int32_t nearly_normal(std::uint64_t bits) {
  std::int32_t sum = 0;
  for (int i = 0; i < 12; ++i, bits >>= 5) sum += static_cast<std::int32_t>(bits & 31);
  return sum - 12 * 31 / 2;
}

}  // namespace

CheckVectors::CheckVectors(std::size_t outputs, std::size_t inputs)
    : outputs_{outputs}, inputs_{inputs}, words_{word_count(outputs, inputs)} {}

/// Also returns the vectors as the columns of a matrix.
SecretArray<double> CheckVectors::draw_r(RandomSource& random) {
  SecretArray<std::uint64_t> bits{r_at(outputs_)};
  random.fill({reinterpret_cast<std::uint8_t*>(bits.reveal().data()), bits.reveal().size_bytes()});
  SecretArray<double> columns{outputs_ * all_vectors};
  double* to = columns.reveal().data();
  for (std::size_t i = 0; i < outputs_; ++i) {
    const std::uint64_t* const from = &bits.reveal()[r_at(i)];
    std::int32_t* const r = &words()[r_at(i)];
    for (std::size_t k = 0; k < rough_vectors; ++k) *to++ = r[k] = nearly_normal(from[k]);
    r[rough_vectors] = static_cast<std::int32_t>(from[rough_vectors] >> (64 - exact_vectors));
    for (std::size_t k = 0; k < exact_vectors; ++k) *to++ = exact_r(i) >> k & 1;
  }
  return columns;
}

CheckVectors CheckVectors::draw(std::span<const std::int8_t> weights, std::size_t rows,
                                Transpose transpose, RandomSource& random) {
  HIPPOCRYPT_CHECK(rows > 0 && weights.size() % rows == 0);
  const std::size_t cols = weights.size() / rows;
  const bool is_forward = transpose == Transpose::no;
  CheckVectors drawn{is_forward ? rows : cols, is_forward ? cols : rows};
  const SecretArray<double> r = drawn.draw_r(random);
  SecretArray<double> v{drawn.inputs_ * all_vectors};
  constexpr std::size_t block_rows = 128;
  std::vector<double> wide(std::min(rows, block_rows) * cols);
  for (std::size_t first = 0; first < rows; first += block_rows) {
    const std::size_t count = std::min(block_rows, rows - first), skip = first * all_vectors;
    std::copy_n(&weights[first * cols], count * cols, wide.begin());
    const ConstMatrixViewT<double> block{wide.data(), count, cols};
    if (is_forward) {
      gemm<double>(Transpose::yes, block, Transpose::no, {&r.reveal()[skip], count, all_vectors},
                   {v.reveal().data(), cols, all_vectors, all_vectors}, true);
    } else {
      gemm<double>(Transpose::no, block, Transpose::no, {r.reveal().data(), cols, all_vectors},
                   {&v.reveal()[skip], count, all_vectors, all_vectors});
    }
  }
  // Even with 2^20 rows, 2^31 lies 500 standard deviations out.
  std::transform(v.reveal().begin(), v.reveal().end(), &drawn.words()[drawn.v_at(0)],
                 [](double sum) { return static_cast<std::int32_t>(sum); });
  return drawn;
}

}  // namespace hippocrypt::crypto
