#pragma once
// A model whose lower blocks are multiplied at a server and whose upper blocks at home.

#include "model/core/linear_oracle.hpp"

namespace hippocrypt::model {

class SplitOracle final : public LinearOracle {
 public:
  /// Both oracles must outlive this one.
  SplitOracle(LinearOracle& server, std::size_t server_blocks, LinearOracle& home)
      : server_{server}, home_{home}, server_blocks_{server_blocks} {}

  Result<Matrix> forward(LinearSite site, ConstMatrixView x) override;
  PendingProduct start_forward(LinearSite site, Matrix x) override {
    return oracle_of(site).start_forward(site, std::move(x));
  }
  Result<Matrix> backward(LinearSite site, ConstMatrixView dy) override;
  Status run_whole(const std::function<Status()>& work) override;
  Status run_unpadded(const std::function<Status()>& work) override {
    return server_.run_unpadded(work);
  }
  Status calibrate(const std::function<Status()>& work) override { return server_.calibrate(work); }
  void set_units(std::span<const std::size_t> tokens) override { server_.set_units(tokens); }

 private:
  LinearOracle& oracle_of(LinearSite site) { return site.block < server_blocks_ ? server_ : home_; }

  LinearOracle& server_;
  LinearOracle& home_;
  std::size_t server_blocks_;
};

}  // namespace hippocrypt::model
