#include "federation/protocol/core/request_block.hpp"

namespace hippocrypt::protocol {

Result<std::uint32_t> request_block(ByteView frame) {
  HIPPOCRYPT_TRY(const FrameView view, open_frame(frame));
  if (view.type == MessageType::setup_request) {
    HIPPOCRYPT_TRY(const SetupRequest request, decode<SetupRequest>(view));
    return request.block;
  }
  HIPPOCRYPT_TRY(const ProductIds ids, request_ids(view));
  return ids.block;
}

Result<ProductIds> request_ids(const FrameView& frame) {
  if (frame.type == MessageType::hint_request) {
    HIPPOCRYPT_TRY(const auto request, decode<HintRequest>(frame));
    return request.ids;
  }
  if (frame.type == MessageType::low_bits_request) {
    HIPPOCRYPT_TRY(const auto request, decode<LowBitsRequest>(frame));
    return request.ids;
  }
  HIPPOCRYPT_TRY(const auto request, decode<ProductRequest>(frame));
  return request.ids;
}

}  // namespace hippocrypt::protocol
