#pragma once
// An oracle that notes how many columns every product has: what a step costs, without a clock.

#include <mutex>
#include <vector>

#include "model/core/linear_oracle.hpp"

namespace hippocrypt::test_support {

class CountingOracle final : public model::LinearOracle {
 public:
  /// `inner` must outlive it.
  explicit CountingOracle(model::LinearOracle& inner) : inner_{inner} {}

  Result<Matrix> forward(model::LinearSite site, ConstMatrixView x) override {
    count(x.cols());
    return inner_.forward(site, x);
  }
  Result<Matrix> backward(model::LinearSite site, ConstMatrixView dy) override {
    count(dy.cols());
    return inner_.backward(site, dy);
  }

  std::vector<std::size_t> columns;

 private:
  /// Local compute calls an oracle from several threads at once.
  void count(std::size_t tokens) {
    const std::lock_guard lock{mutex_};
    columns.push_back(tokens);
  }

  std::mutex mutex_;
  model::LinearOracle& inner_;
};

}  // namespace hippocrypt::test_support
