#pragma once
// One fixed message of every type with a body, and how to decode a frame of any type.

#include "federation/protocol/core/messages.hpp"

namespace hippocrypt::protocol::test {

template <std::size_t Count>
std::array<std::uint8_t, Count> counting(std::uint8_t first) {
  std::array<std::uint8_t, Count> out{};
  for (std::size_t i = 0; i < Count; ++i) out[i] = static_cast<std::uint8_t>(first + i);
  return out;
}

inline Bytes counting_bytes(std::size_t count) {
  Bytes out(count);
  for (std::size_t i = 0; i < count; ++i) out[i] = static_cast<std::uint8_t>(i * 7 + 1);
  return out;
}

inline ProductIds sample_ids() {
  return {counting<32>(0),    counting<32>(64), counting<32>(128), 0x0102030405060708, 3, 2,
          Direction::backward};
}

inline ProductRequest sample_request() { return {sample_ids(), 5, 4}; }
inline ProductReply sample_reply() { return {sample_ids(), 7, 4}; }
inline ErrorReply sample_error() {
  return ErrorReply::from({Errc::mismatch, "other weights; fetch the setup again"});
}
inline SetupRequest sample_setup_request() {
  return {counting<32>(1), counting<32>(2), counting<32>(3), 7, false};
}

inline SetupContents sample_contents() {
  SiteEntry first;
  first.block = 0;
  first.group = 1;
  first.out = 3;
  first.in = 2;
  first.forward_bounds = {12.5, 20};
  first.backward_bounds = {13.25, 30};
  first.forward_sha256 = counting<32>(9);
  first.backward_sha256 = counting<32>(41);
  SiteEntry second = first;
  second.block = 1;
  return {"rlwe2048", counting<32>(0), counting<32>(64), counting<32>(128), {first, second}};
}
inline SetupReply sample_setup() { return {sample_contents()}; }
inline SetupTable sample_table() { return {sample_contents()}; }
inline HintRequest sample_hint_request() { return {{sample_ids(), 0x0102030405060710, 32}}; }
inline HintReply sample_hint_reply() { return {{sample_ids(), 0x0102030405060710, 32}}; }

/// A frame of every message type of protocol/.
inline std::vector<Bytes> sample_frames() {
  return {encode(sample_request(), counting_bytes(sample_request().body_bytes())),
          encode(sample_reply(), counting_bytes(sample_reply().body_bytes())),
          encode(sample_error()),
          encode(sample_setup_request()),
          encode(sample_setup(), counting_bytes(320)),
          encode(sample_table(), counting_bytes(128)),
          encode(sample_hint_request()),
          encode(sample_hint_reply(), counting_bytes(120)),
          encode(LowBitsRequest{{sample_ids(), 5, 4}}, counting_bytes(20)),
          encode(LowBitsReply{{sample_ids(), 7, 4}}, counting_bytes(28))};
}

template <class E, class... Others>
Status decode_as_one_of(const FrameView& frame) {
  if (frame.type == E::message_type) {
    HIPPOCRYPT_TRY_VOID(decode<E>(frame));
    return Ok{};
  }
  if constexpr (sizeof...(Others) > 0) return decode_as_one_of<Others...>(frame);
  return Error{Errc::unsupported, "not a message of protocol/"};
}

/// Opens and decodes a frame as what it says it is.
inline Status decode_any(ByteView bytes) {
  HIPPOCRYPT_TRY(const FrameView frame, open_frame(bytes));
  return decode_as_one_of<ProductRequest, ProductReply, ErrorReply, SetupRequest, SetupReply,
                          SetupTable, HintRequest, HintReply, LowBitsRequest, LowBitsReply>(frame);
}

}  // namespace hippocrypt::protocol::test
