#include "federation/client/features/whitening.hpp"

#include <Eigen/Cholesky>
#include <cmath>

#include "base/gemm/gemm.hpp"
#include "base/parallel.hpp"

namespace hippocrypt::federation {
namespace {

using RowMajorFloats = Eigen::Matrix<float, Eigen::Dynamic, Eigen::Dynamic, Eigen::RowMajor>;

Eigen::Map<RowMajorFloats> as_eigen(Matrix& matrix) {
  return {matrix.data(), static_cast<Eigen::Index>(matrix.rows()),
          static_cast<Eigen::Index>(matrix.cols())};
}

Matrix affine_map(const Eigen::MatrixXd& linear, const Eigen::VectorXd& shift, float corner) {
  const auto width = static_cast<std::size_t>(shift.size());
  Matrix map{width + 1, width + 1};
  as_eigen(map).topLeftCorner(shift.size(), shift.size()) = linear.cast<float>();
  as_eigen(map).topRightCorner(shift.size(), 1) = shift.cast<float>();
  map(width, width) = corner;
  return map;
}

}  // namespace

Result<Whitening> Whitening::fit(Matrix rows, double ridge_share, double scale) {
  const Eigen::RowVectorXf mean = as_eigen(rows).colwise().mean();
  as_eigen(rows).rowwise() -= mean;
  Matrix scatter{rows.cols(), rows.cols()};
  gemm<float>(Transpose::yes, rows, Transpose::no, rows, scatter.view());
  Eigen::MatrixXd covariance = as_eigen(scatter).cast<double>() / static_cast<double>(rows.rows());
  const double ridge = ridge_share * covariance.diagonal().mean();
  if (!std::isnormal(ridge)) {
    return Error{Errc::not_finite,
                 "the encoder's hidden states are constant or not finite on public text; "
                 "check the model's files and the adapter that the run starts from"};
  }
  covariance.diagonal().array() += ridge;
  // Clipping, noise and SGD ignore rotations, so any root of the covariance serves.
  const Eigen::MatrixXd root = covariance.llt().matrixL();
  Eigen::MatrixXd linear = Eigen::MatrixXd::Identity(mean.size(), mean.size());
  root.triangularView<Eigen::Lower>().solveInPlace(linear);
  const double length =
      std::sqrt(static_cast<double>(mean.size()) - ridge * linear.squaredNorm()) / scale;
  linear /= length;
  const Eigen::VectorXd centre = mean.transpose().cast<double>();
  return Whitening{affine_map(linear, -linear.lazyProduct(centre), whitened_constant),
                   affine_map(root * length, centre / static_cast<double>(whitened_constant),
                              1 / whitened_constant)};
}

Matrix Whitening::apply(ConstMatrixView rows, std::size_t threads) const {
  const std::size_t width = rows.cols();
  HIPPOCRYPT_CHECK(matrix.rows() == width + 1);
  std::vector<float> shift(width + 1);
  for (std::size_t i = 0; i <= width; ++i) shift[i] = matrix(i, width);
  Matrix whitened = Matrix::for_overwrite(rows.rows(), width + 1);
  run_ranges(rows.rows(), 512, threads, [&](std::size_t begin, std::size_t count) {
    const MatrixView own = whitened.view().row_block(begin, count);
    for (std::size_t r = 0; r < count; ++r) std::ranges::copy(shift, own.row(r).begin());
    gemm<float>(Transpose::no, rows.row_block(begin, count), Transpose::yes,
                matrix.view().columns(0, width), own, true);
  });
  return whitened;
}

}  // namespace hippocrypt::federation
