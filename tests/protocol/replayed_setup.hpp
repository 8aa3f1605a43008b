#pragma once
// Fetches a setup from frames that a test has prepared.

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "federation/protocol/client/server_setup.hpp"
#include "federation/protocol/core/transport.hpp"

namespace hippocrypt::protocol {

/// Answers with the frames in their order, and then with the last one again.
class ReplayedFrames final : public ProductTransport {
 public:
  explicit ReplayedFrames(std::vector<SharedBytes> frames) : frames_{std::move(frames)} {}
  Result<SharedBytes> exchange(SharedBytes /*request*/) override {
    return frames_.at(std::min(next_++, frames_.size() - 1));
  }

 private:
  std::vector<SharedBytes> frames_;
  std::size_t next_ = 0;
};

inline Result<std::shared_ptr<ServerSetup>> setup_from(std::vector<SharedBytes> frames,
                                                       const crypto::Params& expected,
                                                       const model::ModelConfig& config) {
  ReplayedFrames transport{std::move(frames)};
  return ServerSetup::fetch(transport, expected, config);
}

inline Result<std::shared_ptr<ServerSetup>> setup_from(SharedBytes frame,
                                                       const crypto::Params& expected,
                                                       const model::ModelConfig& config) {
  return setup_from(std::vector{std::move(frame)}, expected, config);
}

}  // namespace hippocrypt::protocol
