#include "federation/client/training/factor_fit.hpp"

#include <Eigen/QR>
#include <algorithm>
#include <cmath>

#include "base/gemm/gemm.hpp"
#include "base/random.hpp"
#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::federation {
namespace {

constexpr int subspace_iterations = 12;
/// Whitening spreads a gradient over about so many values of B. With more, noise hides each of
/// them.
constexpr double whitened_values = 20'000;

struct FactorRow {
  std::span<float> values;
  double outputs;   ///< So many values of B multiply it.
  double variance;  ///< is the mean square of their gradients
};

void scale_values(std::span<float> values, double factor) {
  for (float& value : values) value *= static_cast<float>(factor);
}

/// Gives all examples the median length, since clipping makes patients count alike too.
Status equalize_sketches(Matrix& sketches) {
  std::vector<double> lengths;
  for (std::size_t i = 0; i < sketches.rows(); ++i) {
    lengths.push_back(std::sqrt(model::square_of_layer(sketches.row(i))));
    if (!std::isnormal(static_cast<float>(lengths.back()))) {
      return Error{Errc::not_finite,
                   "the model's gradients are zero or not finite on public text; check its files"};
    }
    scale_values(sketches.row(i), 1 / lengths.back());
  }
  std::ranges::sort(lengths);
  scale_values(sketches.values(), lengths.at(lengths.size() / 2));
  return {};
}

/// Makes the rows of `basis` the leading right singular vectors of `samples`, and returns the
/// samples' coordinates (basis rows, samples).
Matrix find_leading_rows(const Matrix& samples, Matrix& basis) {
  SeededSequence random{1, "subspace iteration"};
  Matrix coordinates{basis.rows(), samples.rows()};
  for (float& value : coordinates.values()) value = static_cast<float>(random.normal());
  Eigen::Map<Eigen::MatrixXf> columns{basis.data(), static_cast<Eigen::Index>(basis.cols()),
                                      static_cast<Eigen::Index>(basis.rows())};
  for (int i = 0; i < subspace_iterations; ++i) {
    gemm<float>(Transpose::no, coordinates, Transpose::no, samples, basis.view());
    const Eigen::HouseholderQR<Eigen::MatrixXf> factors{columns};
    columns = factors.householderQ() * Eigen::MatrixXf::Identity(columns.rows(), columns.cols());
    gemm<float>(Transpose::no, basis, Transpose::yes, samples, coordinates.view());
  }
  return coordinates;
}

/// Returns the squared length of a gradient whose values are divided by √(variance + ridge).
double whitened_square(const std::vector<FactorRow>& rows, double ridge) {
  double sum = 0;
  for (const FactorRow& row : rows) sum += row.outputs * row.variance / (row.variance + ridge);
  return sum;
}

void whiten_factor_rows(const std::vector<FactorRow>& rows) {
  double values = 0, square = 0;
  for (const FactorRow& row : rows) {
    values += row.outputs;
    square += row.outputs * row.variance;
  }
  // A small adapter gets the mean variance as its ridge.
  double ridge = square / values;
  while (whitened_square(rows, ridge) > whitened_values) ridge *= 1.05;
  const double whitened = whitened_square(rows, ridge);
  for (const FactorRow& row : rows)
    scale_values(row.values, 1 / std::sqrt((row.variance + ridge) * whitened));
}

}  // namespace

Status fit_frozen_factor(Matrix sketches, model::LoraAdapter& adapter) {
  HIPPOCRYPT_TRY_VOID(equalize_sketches(sketches));
  std::vector<FactorRow> rows;
  std::size_t begin = 0;
  model::for_each_adapted(adapter, [&](model::LoraAdapter::Factors& factors) {
    Matrix& a = factors.a;
    HIPPOCRYPT_CHECK(begin + a.size() <= sketches.cols());
    Matrix samples = Matrix::for_overwrite(sketches.rows() * a.rows(), a.cols());
    for (std::size_t i = 0; i < sketches.rows(); ++i)
      std::ranges::copy(sketches.row(i).subspan(begin, a.size()), samples.data() + i * a.size());
    begin += a.size();
    const Matrix coordinates = find_leading_rows(samples, a);
    const auto outputs = static_cast<double>(factors.b.rows());
    for (std::size_t r = 0; r < a.rows(); ++r) {
      const double square = model::square_of_layer(coordinates.row(r));
      rows.push_back({a.row(r), outputs, square / outputs / static_cast<double>(sketches.rows())});
    }
  });
  whiten_factor_rows(rows);
  return {};
}

}  // namespace hippocrypt::federation
