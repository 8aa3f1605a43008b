#include "federation/common/sender.hpp"

#include "federation/common/message_codec.hpp"

namespace hippocrypt::federation {

Result<std::string> sender_of(ByteView frame) {
  HIPPOCRYPT_TRY(const auto view, protocol::open_frame(frame));
  if (!goes_to_aggregator(view.type)) {
    return Error{Errc::malformed,
                 std::string{to_string(view.type)} + " is not a message that hospitals send"};
  }
  MessageReader reader{view};
  std::string name;
  reader.text("hospital", name);
  if (!reader.status()) return reader.status().error();
  return name;
}

}  // namespace hippocrypt::federation
