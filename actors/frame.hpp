#pragma once
// The bytes of one message, as actors and links pass them on.

#include "base/shared_bytes.hpp"

namespace hippocrypt::actors {

/// Shared, immutable bytes of one message.
struct Frame {
  SharedBytes bytes;
};

/// A message as a frame, by the encode() of its own namespace.
template <class Message>
Frame frame_of(const Message& message) {
  return Frame{SharedBytes{encode(message)}};
}

}  // namespace hippocrypt::actors
