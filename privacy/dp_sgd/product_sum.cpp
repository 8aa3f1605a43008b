// Sums clipped gradients that are given as factors. The factors are rounded to whole numbers, and
// not their products. A unit's norm then follows from their Gram matrices, and the sum of many
// units is one matrix product, which is exact.

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <ranges>

#include "base/gemm/gemm.hpp"
#include "base/wide_loops.hpp"
#include "hippocrypt/check.hpp"
#include "privacy/dp_sgd/clipping.hpp"
#include "privacy/dp_sgd/grid_rounding.hpp"

namespace hippocrypt::privacy {
namespace {

/// With more rows, rounding the errors would waste a noticeable share of the clipping norm.
constexpr std::size_t most_factored_rows = 8;
/// The norms of a unit's rows add up to at most so many sensitivities, however much they cancel.
constexpr double most_row_norms = 16;

/// Holds whole numbers that depend on patients, and wipes them.
class WholeMatrix {
 public:
  WholeMatrix(std::size_t rows, std::size_t cols)
      : values_(rows * cols), rows_{rows}, cols_{cols} {}
  MatrixViewT<double> view() { return {values_.reveal().data(), rows_, cols_, cols_}; }

 private:
  SecretArray<double> values_;
  std::size_t rows_, cols_;
};

struct WholeInput {
  std::uint32_t index = 0, row = 0;
  double value = 0;
};

using Gram = std::array<std::array<double, most_factored_rows>, most_factored_rows>;

template <class T>
double dot(std::span<const T> a, std::span<const T> b) {
  constexpr std::size_t lanes = 8;
  std::array<double, lanes> sums{};
  std::size_t i = 0;
  for (; i + lanes <= a.size(); i += lanes) {
    for (std::size_t lane = 0; lane < lanes; ++lane)
      sums[lane] += static_cast<double>(a[i + lane]) * static_cast<double>(b[i + lane]);
  }
  for (; i < a.size(); ++i) sums[0] += static_cast<double>(a[i]) * static_cast<double>(b[i]);
  return std::accumulate(sums.begin(), sums.end(), 0.0);
}

/// Returns the products of all pairs of rows, each of which continues with its sparse inputs.
template <class T, class Input = SparseInput>
Gram gram_of(ConstMatrixViewT<T> dense, std::span<const Input> inputs = {}) {
  Gram gram{};
  for (std::size_t r = 0; r < dense.rows(); ++r) {
    for (std::size_t s = 0; s <= r; ++s) gram[r][s] = dot(dense.row(r), dense.row(s));
  }
  for (std::size_t i = 0, first = 0; i < inputs.size(); ++i) {
    if (inputs[i].index != inputs[first].index) first = i;
    for (const Input& other : inputs.subspan(first, i + 1 - first))
      gram[inputs[i].row][other.row] += double{inputs[i].value} * double{other.value};
  }
  return gram;
}

/// Returns the squared norm of the sum over all rows of errors times inputs.
double square_of_product(const Gram& errors, const Gram& inputs) {
  double square = 0;
  for (std::size_t r = 0; r < most_factored_rows; ++r) {
    for (std::size_t s = 0; s <= r; ++s) square += (r == s ? 1 : 2) * errors[r][s] * inputs[r][s];
  }
  return std::abs(square);  // Rows that cancel may leave a rounding error below zero.
}

/// Returns the sum of the norms that the rows' products have by themselves.
double row_norms(const Gram& errors, const Gram& inputs) {
  double sum = 0;
  for (std::size_t r = 0; r < most_factored_rows; ++r)
    sum += std::sqrt(errors[r][r] * inputs[r][r]);
  return sum;
}

void round_values(std::span<const float> values, double factor, std::span<double> whole) {
  for (std::size_t i = 0; i < values.size(); ++i)
    whole[i] = rounded_plus_rounder(values[i], factor) - rounder;
}

void round_rows(ConstMatrixView rows, double factor, MatrixViewT<double> whole) {
  for (std::size_t r = 0; r < rows.rows(); ++r) round_values(rows.row(r), factor, whole.row(r));
}

void add_whole(std::span<const double> whole, std::span<std::int64_t> sum) {
  for (std::size_t i = 0; i < whole.size(); ++i) sum[i] += static_cast<std::int64_t>(whole[i]);
}

/// A place that came twice would add more than the norm says.
void check_places(const FactoredGradient& unit, std::size_t size) {
  const std::size_t outputs = unit.errors.cols(), rows = unit.errors.rows();
  std::size_t end = outputs * unit.features.cols();
  HIPPOCRYPT_CHECK(unit.features.rows() == rows && unit.places.size() == unit.values.size());
  HIPPOCRYPT_CHECK(std::ranges::adjacent_find(unit.places, std::greater_equal{}) ==
                   unit.places.end());
  if (!unit.places.empty()) {
    HIPPOCRYPT_CHECK(unit.places.front() >= end);
    end = unit.places.back() + std::size_t{1};
  }
  if (!unit.inputs.empty()) {
    const auto order = [](const SparseInput& one) { return std::pair{one.index, one.row}; };
    HIPPOCRYPT_CHECK(std::ranges::adjacent_find(unit.inputs, std::greater_equal{}, order) ==
                     unit.inputs.end());
    HIPPOCRYPT_CHECK(unit.first_input >= end &&
                     std::ranges::max(unit.inputs, {}, &SparseInput::row).row < rows);
    end = unit.first_input + (unit.inputs.back().index + std::size_t{1}) * outputs;
  }
  HIPPOCRYPT_CHECK(end <= size);
}

/// Multiplies the factors out, and adds the result like any other gradient.
void add_multiplied(const FactoredGradient& unit, LotAccumulator& sum) {
  const std::size_t outputs = unit.errors.cols(), width = unit.features.cols();
  std::vector<float> values(outputs * width);
  std::vector<ValueRange> ranges{{0, values.size()}};
  if (width > 0) {
    gemm<float>(Transpose::yes, unit.errors, Transpose::no, unit.features,
                {values.data(), outputs, width, width});
  }
  values.append_range(unit.values);
  for (const std::uint32_t place : unit.places) {
    if (ranges.back().begin + ranges.back().count != place) ranges.push_back({place, 0});
    ++ranges.back().count;
  }
  for (std::size_t i = 0; i < unit.inputs.size(); ++i) {
    const SparseInput& input = unit.inputs[i];
    if (i == 0 || input.index != unit.inputs[i - 1].index) {
      ranges.push_back({unit.first_input + input.index * outputs, outputs});
      values.resize(values.size() + outputs);
    }
    const std::span<float> own = std::span{values}.last(outputs);
    for (std::size_t k = 0; k < outputs; ++k) own[k] += input.value * unit.errors(input.row, k);
  }
  sum.add_ranges(ranges, values);
}

}  // namespace

/// Holds the whole factors of units with the same shapes, row after row.
class LotAccumulator::WholeFactors {
 public:
  WholeFactors(LotAccumulator& lot, const FactoredGradient& any, std::size_t rows)
      : lot_{lot},
        errors_{rows, any.errors.cols()},
        features_{rows, any.features.cols()},
        first_input_{any.first_input} {}

  /// Clips and rounds a unit, and adds its further values to the sum. No other unit matters here.
  void take(const FactoredGradient& unit) {
    const std::size_t rows = unit.errors.rows(), first = inputs_.size();
    const MatrixViewT<double> errors = errors_.view().row_block(rows_, rows);
    const MatrixViewT<double> features = features_.view().row_block(rows_, rows);
    HIPPOCRYPT_CHECK(errors.cols() == unit.errors.cols() && first_input_ == unit.first_input &&
                     features.cols() == unit.features.cols());
    const double scale = round_inputs(unit, features);
    const Gram of_inputs = gram_of<double, WholeInput>(features, std::span{inputs_}.subspan(first));
    const double factor = clipping_factor(unit, of_inputs, scale);
    SecretArray<double> values(unit.values.size());
    round_rows(unit.errors, factor > 0 ? factor / scale : 0, errors);
    round_values(unit.values, factor, values.reveal());
    if (is_within_bounds(gram_of<double>(errors), of_inputs, values.reveal())) {
      for (const auto [place, value] : std::views::zip(unit.places, values.reveal()))
        lot_.sum_.reveal()[place] += static_cast<std::int64_t>(value);
    } else {
      round_rows(unit.errors, 0, errors);
      ++lot_.rejected_;
    }
    for (WholeInput& input : std::span{inputs_}.subspan(first))
      input.row += static_cast<std::uint32_t>(rows_);
    rows_ += rows;
  }

  /// Adds the products of all units to the sum.
  void multiply() {
    const MatrixViewT<double> errors = errors_.view(), features = features_.view();
    const std::span<std::int64_t> sum = lot_.sum_.reveal();
    const std::size_t outputs = errors.cols(), width = features.cols();
    if (rows_ > 0 && width > 0) {
      WholeMatrix product{outputs, width};
      gemm<double>(Transpose::yes, errors, Transpose::no, features, product.view(), true);
      add_whole({product.view().data(), outputs * width}, sum);
    }
    std::ranges::sort(inputs_, {}, &WholeInput::index);
    SecretArray<double> memory(outputs);
    const std::span<double> of_input = memory.reveal();
    for (std::size_t i = 0; i < inputs_.size(); ++i) {
      const auto [index, row, value] = inputs_[i];
      const std::span<const double> own = errors.row(row);
      for (std::size_t k = 0; k < outputs; ++k) of_input[k] += value * own[k];
      if (i + 1 < inputs_.size() && inputs_[i + 1].index == index) continue;
      add_whole(of_input, sum.subspan(first_input_ + index * outputs));
      std::ranges::fill(of_input, 0.0);
    }
  }

 private:
  double sensitivity() const { return lot_.rule_.gradient_sensitivity(); }

  /// Gives the longest row the root of the sensitivity as its norm, so that both factors have
  /// equally many bits. Returns the scale, which is NaN if a value is not finite.
  double round_inputs(const FactoredGradient& unit, MatrixViewT<double> features) {
    const Gram gram = gram_of<float, SparseInput>(unit.features, unit.inputs);
    double longest = 0x1p-100, all = 0;
    for (std::size_t r = 0; r < most_factored_rows; ++r) {
      longest = std::max(longest, gram[r][r]);
      all += gram[r][r];
    }
    const double scale = std::isfinite(all) ? std::sqrt(sensitivity() / longest) : std::nan("");
    round_rows(unit.features, scale, features);
    for (const auto [index, row, value] : unit.inputs)
      inputs_.push_back({index, row, rounded_plus_rounder(value, scale) - rounder});
    return scale;
  }

  /// Returns the factor of the unit's gradient, in grid units. It leaves room for rounding the
  /// errors, which moves each of them by at most a half.
  double clipping_factor(const FactoredGradient& unit, const Gram& of_inputs, double scale) {
    const Gram of_errors = gram_of<float>(unit.errors);
    const double square = square_of_product(of_errors, of_inputs) / (scale * scale) +
                          dot<float>(unit.values, unit.values);
    const double factor = lot_.factors_of({1, 1, {&square, 1}, {}}).front();
    if (!(factor > 0)) return 0;
    Gram of_rounding{};
    for (std::size_t r = 0; r < unit.errors.rows(); ++r)
      of_rounding[r][r] = static_cast<double>(unit.errors.cols()) / 4;
    const double room = lot_.rule_.target(lot_.size()) - row_norms(of_rounding, of_inputs);
    const double of_rows = row_norms(of_errors, of_inputs) / scale;
    return std::max(0.0, std::min({factor, room / std::sqrt(square),
                                   (most_row_norms - 2) * sensitivity() / of_rows}));
  }

  /// Checks the whole numbers themselves, on which alone the privacy guarantee rests. Each Gram
  /// entry is off by less than 2^-53 of its rows' norms for each of their values.
  bool is_within_bounds(const Gram& of_errors, const Gram& of_inputs,
                        std::span<const double> values) const {
    const double of_rows = row_norms(of_errors, of_inputs);
    const double doubt = of_rows * of_rows * static_cast<double>(lot_.size() + 128) * 0x1p-51;
    return of_rows <= most_row_norms * sensitivity() &&
           square_of_product(of_errors, of_inputs) + dot(values, values) + doubt <=
               largest_square(lot_.rule_, lot_.size());
  }

  LotAccumulator& lot_;
  WholeMatrix errors_, features_;
  std::vector<WholeInput> inputs_;
  std::size_t first_input_, rows_ = 0;
};

void LotAccumulator::add_products(std::span<const FactoredGradient> units) {
  HIPPOCRYPT_CHECK(layers_.size() == 1);
  // All partial sums of so many units stay below 2^53, where doubles are exact.
  const double most_units = 0x1p53 / (most_row_norms * rule_.gradient_sensitivity());
  std::vector<const FactoredGradient*> factored;
  std::size_t rows = 0;
  for (const FactoredGradient& unit : units) {
    check_places(unit, size());
    if (unit.errors.rows() > most_factored_rows || most_units < most_product_units) {
      add_multiplied(unit, *this);
    } else {
      factored.push_back(&unit);
      rows += unit.errors.rows();
    }
  }
  if (factored.empty()) return;
  HIPPOCRYPT_CHECK(factored.size() <= most_product_units);
  WholeFactors whole{*this, *factored.front(), rows};
  with_wide_vectors(factored.front()->errors.cols(), [&] {
    for (const FactoredGradient* unit : factored) whole.take(*unit);
    whole.multiply();
  });
}

}  // namespace hippocrypt::privacy
