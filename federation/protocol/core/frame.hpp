#pragma once
// Frames: how every message lies on the wire. All numbers are little-endian.
//
//   0  magic "HPC1"      4 bytes
//   4  version           u16
//   6  message type      u16
//   8  envelope length   u32
//  12  body length       u64
//  20  envelope: Cereal's portable binary format
//      zero bytes up to the next multiple of 64
//      body: raw numbers, used where they lie; it never passes through Cereal

#include <string>

#include "base/bytes.hpp"
#include "federation/protocol/core/limits.hpp"
#include "federation/protocol/core/message_type.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::protocol {

inline constexpr std::uint16_t protocol_version = 6;
inline constexpr std::size_t frame_header_bytes = 20;

/// Where the parts of a frame lie, in bytes from its start.
struct FrameLayout {
  std::size_t envelope_bytes, body_offset, body_bytes;
  std::size_t total_bytes() const { return body_offset + body_bytes; }
};

/// The layout of a frame with an envelope and a body of these lengths.
FrameLayout frame_layout(std::size_t envelope_bytes, std::size_t body_bytes);

/// A whole frame of zero bytes behind a finished header, for messages whose body is too large to be
/// built elsewhere first. The lengths must be within the type's limits.
Bytes start_frame(MessageType type, FrameLayout layout);

/// A whole frame. The lengths must be within the type's limits.
Bytes encode_frame(MessageType type, ByteView envelope, ByteView body);

/// The parts of a frame, not copied: the frame must outlive them.
struct FrameView {
  MessageType type;
  std::uint16_t version;
  ByteView envelope;
  ByteView body;
};

/// Checks the header, the limits, the padding and that the frame is complete with nothing behind
/// it. Errors: malformed, unsupported (another version, an unknown type), limit_exceeded.
Result<FrameView> open_frame(ByteView frame);
/// The same for a frame out of a file, which an earlier release may have written. The stored
/// messages have not changed since version 4.
Result<FrameView> open_stored_frame(ByteView frame);

/// The first byte of an envelope: cereal::PortableBinaryOutputArchive's little-endian mark.
inline constexpr std::uint8_t portable_little_endian_mark = 1;

Error wrong_type(MessageType wanted, MessageType got);
Error undecodable(MessageType type, const std::string& cause);
Error wrong_body_length(MessageType type, std::size_t wanted, std::size_t got);

}  // namespace hippocrypt::protocol
