#pragma once
// What multiplies at the blind server.

#include <string>

#include "federation/common/federation_config.hpp"
#include "federation/protocol/server/setup_sources.hpp"

namespace hippocrypt::federation {

struct ProductDevice {
  protocol::WeightPacker pack;  ///< empty: the processor
  std::string note;             ///< for people; empty: the processor, as asked
};

/// Opens the GPU that the configuration asks for; with `auto`, if it is faster than `threads` of
/// the processor. One that fails later is reported on standard error, and the processor goes on.
/// Errors: unsupported (`gpu`, and there is none).
Result<ProductDevice> open_product_device(ServerDevice wanted, int threads);

}  // namespace hippocrypt::federation
