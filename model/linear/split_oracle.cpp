#include "model/linear/split_oracle.hpp"

namespace hippocrypt::model {

Result<Matrix> SplitOracle::forward(LinearSite site, ConstMatrixView x) {
  return oracle_of(site).forward(site, x);
}

Result<Matrix> SplitOracle::backward(LinearSite site, ConstMatrixView dy) {
  return oracle_of(site).backward(site, dy);
}

Status SplitOracle::run_whole(const std::function<Status()>& work) {
  return server_.run_whole([&] { return home_.run_whole(work); });
}

}  // namespace hippocrypt::model
