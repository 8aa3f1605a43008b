#include "federation/common/parts/second_moments.hpp"

#include <Eigen/Eigenvalues>
#include <algorithm>
#include <cmath>
#include <numbers>

#include "base/gemm/gemm.hpp"
#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::federation {
namespace {

/// The length of the states gets this share of a contribution's squared norm.
constexpr double length_share = 0.1;
/// It is coded as a point on a circle, at so many radians for each factor of e. The angle of the
/// sum then gives the mean without a count of the patients.
constexpr double radians_per_log = 0.4;
/// A full whitening has 0.5. It would also magnify directions that tell no tokens apart.
constexpr double whitening_power = 0.4;
constexpr double least_eigenvalue_share = 0.1;
/// An entry above the diagonal stands for two.
constexpr float off_diagonal_weight = std::numbers::sqrt2_v<float>;

Eigen::MatrixXf unpack_triangle(std::span<const float> cells, Eigen::Index size) {
  Eigen::MatrixXf lower = Eigen::MatrixXf::Zero(size, size);
  auto cell = cells.begin();
  for (Eigen::Index c = 0; c < size; ++c) {
    lower(c, c) = *cell++;
    for (Eigen::Index r = c + 1; r < size; ++r) lower(r, c) = *cell++ / off_diagonal_weight;
  }
  return lower;
}

/// Estimates the eigenvalues without noise from the measured ones, which ascend. Noise alone
/// spreads them by `edge` around their mean, so those within that spread all get the mean.
Eigen::ArrayXd denoised_spectrum(const Eigen::ArrayXd& measured, double edge) {
  Eigen::Index small = measured.size();
  double floor = 0;
  for (int refinement = 0; refinement < 4; ++refinement) {
    floor = std::max(measured.head(small).mean(), edge / 50);
    small = std::max<Eigen::Index>((measured <= floor + edge).count(), 1);
  }
  // Without noise, few patients leave directions empty, which must not be magnified without limit.
  floor = std::max(floor, least_eigenvalue_share * measured.mean());
  // Noise moves a large eigenvalue x to x + edge² / 4x (Benaych-Georges and Nadakuditi 2011).
  const Eigen::ArrayXd above = measured - floor;
  const Eigen::ArrayXd spike = (above + (above.square() - edge * edge).max(0).sqrt()) / 2;
  return floor + (above > edge).select(spike, 0.0);
}

}  // namespace

void write_second_moments(ConstMatrixView states, double norm, Matrix& square,
                          std::span<float> cells) {
  double log_lengths = 0;
  Matrix directions = Matrix::for_overwrite(states.rows(), states.cols());
  for (std::size_t t = 0; t < states.rows(); ++t) {
    const auto length =
        static_cast<float>(std::sqrt(model::square_of_layer(states.row(t))) + 1e-20);
    std::ranges::transform(states.row(t), directions.row(t).begin(),
                           [length](float value) { return value / length; });
    log_lengths += std::log(double{length});
  }
  // The norm of the second moments is that of the states' much smaller Gram matrix.
  Matrix gram = Matrix::for_overwrite(directions.rows(), directions.rows());
  gemm<float>(Transpose::no, directions, Transpose::yes, directions, gram.view());
  const double squared_norm = std::max(model::square_of_layer(gram.values()), 1.0);
  const auto factor = static_cast<float>(norm * std::sqrt((1 - length_share) / squared_norm));
  gemm<float>(Transpose::yes, directions, Transpose::no, directions, square.view());
  auto cell = cells.begin();
  for (std::size_t r = 0; r < square.rows(); ++r) {
    *cell++ = factor * square(r, r);
    for (const float value : square.row(r).subspan(r + 1))
      *cell++ = factor * off_diagonal_weight * value;
  }
  const double angle = radians_per_log * log_lengths / static_cast<double>(directions.rows());
  cell[0] = static_cast<float>(norm * std::sqrt(length_share) * std::cos(angle));
  cell[1] = static_cast<float>(norm * std::sqrt(length_share) * std::sin(angle));
}

void refine_whitening(std::span<const float> cells, double noise, MatrixView whitening) {
  const std::size_t hidden = whitening.rows();
  const auto size = static_cast<Eigen::Index>(hidden);
  Eigen::SelfAdjointEigenSolver<Eigen::MatrixXf> solver{unpack_triangle(cells, size)};
  const Eigen::ArrayXd spectrum = denoised_spectrum(
      solver.eigenvalues().cast<double>(), noise * std::sqrt(2 * static_cast<double>(hidden)));
  const Eigen::ArrayXd shrinking = (spectrum / spectrum.minCoeff()).pow(-whitening_power);
  const std::span<const float> point = cells.subspan(hidden * (hidden + 1) / 2, 2);
  // Where the noise could have made the point, the states keep their length.
  const bool is_measured = std::hypot(double{point[0]}, double{point[1]}) > 4 * noise;
  const double angle = is_measured ? std::atan2(double{point[1]}, double{point[0]}) : 0;
  const double length = std::exp(angle / radians_per_log) *
                        std::sqrt((spectrum * shrinking.square()).sum() / spectrum.sum());
  const Eigen::ArrayXf factors = (shrinking / length).cast<float>();
  if (solver.info() != Eigen::Success || !factors.allFinite()) return;
  // Clipping, noise and SGD ignore rotations, so the eigenvectors can serve as the new axes.
  Matrix refined = Matrix::for_overwrite(hidden, hidden);
  gemm<float>(Transpose::no, {solver.eigenvectors().data(), hidden, hidden}, Transpose::no,
              whitening, refined.view());
  for (std::size_t r = 0; r < hidden; ++r) {
    const float factor = factors(static_cast<Eigen::Index>(r));
    std::ranges::transform(refined.row(r), whitening.row(r).begin(),
                           [factor](float value) { return factor * value; });
  }
}

}  // namespace hippocrypt::federation
