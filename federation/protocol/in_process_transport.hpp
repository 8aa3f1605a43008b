#pragma once
// A blind server a function call away: simulations and tests. The bytes are those of the network.

#include <memory>

#include "federation/protocol/core/frame_service.hpp"
#include "federation/protocol/core/transport.hpp"

namespace hippocrypt::protocol {

/// Shares the service; any number of transports may. Never fails: refusals are error_reply frames.
class InProcessTransport final : public ProductTransport {
 public:
  explicit InProcessTransport(std::shared_ptr<const FrameService> service)
      : service_{std::move(service)} {
    HIPPOCRYPT_CHECK(service_ != nullptr);
  }
  Result<SharedBytes> exchange(SharedBytes request) override {
    HIPPOCRYPT_CHECK(static_cast<bool>(request));
    return service_->answer(*request);
  }

 private:
  std::shared_ptr<const FrameService> service_;
};

}  // namespace hippocrypt::protocol
