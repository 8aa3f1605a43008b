#pragma once

#include <utility>
#include <vector>

#include "federation/client/backend/oracle_factory.hpp"
#include "model/linear/plain_oracle.hpp"

namespace hippocrypt::test_support {

/// Computes exact products and notes their layers and tokens, until a server would go away.
struct RecordingBackend final : federation::HospitalOracle, model::LinearOracle {
  explicit RecordingBackend(const model::BaseWeights& weights) : exact{weights} {}
  model::LinearOracle& get() override { return *this; }
  void identify(Sha256&) const override {}
  Result<Matrix> backward(model::LinearSite site, ConstMatrixView dy) override {
    return exact.backward(site, dy);
  }
  Result<Matrix> forward(model::LinearSite site, ConstMatrixView x) override {
    if (seen.size() == most_products) return Error{Errc::unavailable, "the server is away"};
    seen.emplace_back(site.block, x.cols());
    return exact.forward(site, x);
  }

  /// Gives five rows at a time, so that a part can hold rows of both gate and up.
  PendingProduct start_forward(model::LinearSite site, Matrix x) override {
    return [whole = model::LinearOracle::start_forward(site, std::move(x))](const RowSink& sink) {
      return whole([&sink](std::size_t, MatrixView y) {
        for (std::size_t first = 0; first < y.rows(); first += 5)
          sink(first, y.row_block(first, std::min<std::size_t>(5, y.rows() - first)));
      });
    };
  }

  model::PlainFp32Oracle exact;
  std::vector<std::pair<std::size_t, std::size_t>> seen;
  std::size_t most_products = SIZE_MAX;
};

}  // namespace hippocrypt::test_support
