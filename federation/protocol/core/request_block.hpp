#pragma once
// Where a request belongs when several servers share a model's blocks.

#include <cstdint>

#include "base/bytes.hpp"
#include "federation/protocol/core/messages.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::protocol {

/// The block that a product, setup or hint request is for. Errors: those of open_frame and decode;
/// malformed (a frame that is no request).
Result<std::uint32_t> request_block(ByteView frame);

/// What a request for a product, for hints or for low bits is about. Errors: those of decode.
Result<ProductIds> request_ids(const FrameView& frame);

}  // namespace hippocrypt::protocol
