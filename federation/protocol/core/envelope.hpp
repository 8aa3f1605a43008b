#pragma once
// Envelopes of federation/protocol/core's messages. An envelope type E is a plain struct with
// `static constexpr MessageType message_type` and a `serialize(Archive&)` member. Two members are
// optional: `Status validate() const`, which refuses values outside their range, and `std::size_t
// body_bytes() const`, the length that the body must have.

#include <algorithm>
#include <concepts>
#include <exception>
#include <string>

#include "federation/protocol/core/frame.hpp"
#include "federation/protocol/core/guarded_archive.hpp"

namespace hippocrypt::protocol {

namespace detail {
template <class E>
concept HasValidate = requires(const E& envelope) {
  { envelope.validate() } -> std::same_as<Status>;
};
template <class E>
concept HasBodyBytes = requires(const E& envelope) {
  { envelope.body_bytes() } -> std::same_as<std::size_t>;
};
}  // namespace detail

template <class E>
concept Envelope = requires {
  { E::message_type } -> std::convertible_to<MessageType>;
};

/// The envelope's bytes alone, as encode() puts them into the frame.
template <Envelope E>
Bytes envelope_bytes(const E& envelope) {
  EnvelopeOutput archive;
  archive(envelope);
  return archive.bytes();
}

/// The length of the frame that encode() makes with a body of `body_bytes`.
template <Envelope E>
std::size_t frame_bytes(const E& envelope, std::size_t body_bytes) {
  return frame_layout(envelope_bytes(envelope).size(), body_bytes).total_bytes();
}

/// A whole frame. The envelope must pass its own validate() and the body have its body_bytes().
template <Envelope E>
Bytes encode(const E& envelope, ByteView body = {}) {
  if constexpr (detail::HasValidate<E>) HIPPOCRYPT_CHECK(envelope.validate().has_value());
  if constexpr (detail::HasBodyBytes<E>) HIPPOCRYPT_CHECK(envelope.body_bytes() == body.size());
  return encode_frame(E::message_type, envelope_bytes(envelope), body);
}

/// A whole frame whose body, still zero, is to be written where it lies.
struct FrameInPlace {
  Bytes bytes;
  std::size_t body_offset = 0;
  std::span<std::uint8_t> body() { return std::span{bytes}.subspan(body_offset); }
};

/// The frame that encode() makes, for a body of `body_bytes` that does not exist yet. The envelope
/// must pass its own validate() and promise that length.
template <Envelope E>
FrameInPlace encode_in_place(const E& envelope, std::size_t body_bytes) {
  if constexpr (detail::HasValidate<E>) HIPPOCRYPT_CHECK(envelope.validate().has_value());
  if constexpr (detail::HasBodyBytes<E>) HIPPOCRYPT_CHECK(envelope.body_bytes() == body_bytes);
  const Bytes start = envelope_bytes(envelope);
  const FrameLayout layout = frame_layout(start.size(), body_bytes);
  FrameInPlace frame{start_frame(E::message_type, layout), layout.body_offset};
  std::copy(start.begin(), start.end(), frame.bytes.begin() + frame_header_bytes);
  return frame;
}

/// The envelope of an opened frame. Errors: malformed (another message type, truncated, a length
/// beyond the end, bytes left over, a body of another length than the envelope promises), and those
/// of E::validate().
template <Envelope E>
Result<E> decode(const FrameView& frame) {
  if (frame.type != E::message_type) return wrong_type(E::message_type, frame.type);
  E envelope{};
  try {
    GuardedInput archive{frame.envelope};
    archive(envelope);
    if (archive.left() != 0) {
      return undecodable(frame.type, std::to_string(archive.left()) + " bytes are left over");
    }
  } catch (const std::exception& error) {  // Cereal has three families of exceptions
    return undecodable(frame.type, error.what());
  }
  if constexpr (detail::HasValidate<E>) HIPPOCRYPT_TRY_VOID(envelope.validate());
  if constexpr (detail::HasBodyBytes<E>) {
    if (frame.body.size() != envelope.body_bytes()) {
      return wrong_body_length(frame.type, envelope.body_bytes(), frame.body.size());
    }
  }
  return envelope;
}

}  // namespace hippocrypt::protocol
