#include "model/linear/residual_oracle.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/gemm/gemm.hpp"
#include "base/matrix_copy.hpp"
#include "base/parallel.hpp"

namespace hippocrypt::model {
namespace {

/// Tokens that one piece of work takes.
constexpr std::size_t token_block = 256;

/// Returns x_J.
Matrix exact_rows(const ChannelResidual& residual, ConstMatrixView x) {
  HIPPOCRYPT_CHECK(residual.channels.back() < x.rows());
  Matrix chosen{residual.channels.size(), x.cols()};
  for (std::size_t k = 0; k < chosen.rows(); ++k)
    std::ranges::copy(x.row(residual.channels[k]), chosen.row(k).begin());
  return chosen;
}

}  // namespace

ResidualOracle::ResidualOracle(LinearOracle& rounded,
                               std::shared_ptr<const ChannelResiduals> residuals,
                               std::size_t threads)
    : rounded_{rounded}, residuals_{std::move(residuals)}, threads_{threads} {}

/// Null for a site without any.
const ChannelResidual* ResidualOracle::residual_of(LinearSite site) const {
  const auto group = static_cast<std::size_t>(site.group);
  if (site.block >= residuals_->size() || group >= linear_group_count) return nullptr;
  const ChannelResidual& found = (*residuals_)[site.block][group];
  return found.channels.empty() ? nullptr : &found;
}

void ResidualOracle::add(ConstMatrixView residual, ConstMatrixView chosen, MatrixView y) const {
  HIPPOCRYPT_CHECK(residual.rows() == y.rows());
  run_ranges(y.cols(), token_block, threads_, [&](std::size_t begin, std::size_t count) {
    gemm<float>(Transpose::no, residual, Transpose::no, chosen.columns(begin, count),
                y.columns(begin, count), true);
  });
}

Result<Matrix> ResidualOracle::forward(LinearSite site, ConstMatrixView x) {
  HIPPOCRYPT_TRY(Matrix y, rounded_.forward(site, x));
  const ChannelResidual* const residual = residual_of(site);
  if (residual != nullptr) add(residual->values, exact_rows(*residual, x), y.view());
  return y;
}

LinearOracle::PendingProduct ResidualOracle::start_forward(LinearSite site, Matrix x) {
  const ChannelResidual* const residual = residual_of(site);
  if (residual == nullptr) return rounded_.start_forward(site, std::move(x));
  Matrix chosen = exact_rows(*residual, x);
  return [this, residual, chosen = std::move(chosen),
          pending = rounded_.start_forward(site, std::move(x))](const RowSink& sink) {
    return pending([&](std::size_t first, MatrixView rows) {
      add(ConstMatrixView{residual->values}.row_block(first, rows.rows()), chosen, rows);
      sink(first, rows);
    });
  };
}

Result<Matrix> ResidualOracle::backward(LinearSite site, ConstMatrixView dy) {
  HIPPOCRYPT_TRY(Matrix dx, rounded_.backward(site, dy));
  const ChannelResidual* const residual = residual_of(site);
  if (residual == nullptr) return dx;
  HIPPOCRYPT_CHECK(residual->values.rows() == dy.rows() && residual->channels.back() < dx.rows());
  Matrix gained{residual->channels.size(), dy.cols()};
  run_ranges(dy.cols(), token_block, threads_, [&](std::size_t begin, std::size_t count) {
    gemm<float>(Transpose::yes, residual->values, Transpose::no, dy.columns(begin, count),
                gained.view().columns(begin, count));
  });
  for (std::size_t k = 0; k < gained.rows(); ++k) {
    const auto to = dx.row(residual->channels[k]);
    std::transform(to.begin(), to.end(), gained.row(k).begin(), to.begin(), std::plus<>{});
  }
  return dx;
}

}  // namespace hippocrypt::model
