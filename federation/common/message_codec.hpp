#pragma once
// How the messages of federation/ are written and read. A message names its fields once, in the
// order of the wire:
//
//   struct Heartbeat {
//     static constexpr auto message_type = MessageType::heartbeat;
//     std::string hospital;
//     std::uint32_t round = 0;
//
//     template <class Codec, class Self>
//     static void code(Codec& codec, Self& self) {
//       codec.text("hospital", self.hospital);
//       codec.numbers(self.round);
//     }
//   };
//
// encode(message) and decode<Heartbeat>(frame) follow from that. `Status validate() const` is
// optional: it refuses what no honest peer sends. Numbers, texts and hashes lie in the envelope, in
// Cereal's portable binary format; values and lists in the body, with their counts in the envelope.

#include <concepts>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "base/byte_reader.hpp"
#include "federation/protocol/core/frame.hpp"

namespace hippocrypt::federation {

using protocol::MessageType;

/// Longest name or reason that a message may carry, bytes.
inline constexpr std::size_t max_text_bytes = 1024;
/// Most entries of a list.
inline constexpr std::uint32_t max_list_entries = 100'000;

/// A u16 length and the bytes; at most max_text_bytes of a text of our own.
void write_text(ByteWriter& writer, const std::string& text);

/// Writes the fields of a list's entries.
class EntryWriter {
 public:
  explicit EntryWriter(ByteWriter& body) : body_{body} {}
  void text(const char* /*name*/, const std::string& value) { write_text(body_, value); }
  template <class Enum>
  void choice(const char* /*name*/, Enum value, Enum /*last*/) {
    body_.write(static_cast<std::uint8_t>(value));
  }
  void bytes(const char* name, const Bytes& value, std::size_t most);

 private:
  ByteWriter& body_;
};

class MessageWriter {
 public:
  MessageWriter() { envelope_.write(protocol::portable_little_endian_mark); }

  template <class... Numbers>
  void numbers(const Numbers&... values) {
    (envelope_.write(values), ...);
  }
  void raw(ByteView bytes) { envelope_.append(bytes); }
  /// Texts of our own are cut rather than refused.
  void text(const char* name, const std::string& value);
  template <class Enum>
  void choice(const char* /*name*/, Enum value, Enum /*last*/) {
    envelope_.write(static_cast<std::uint8_t>(value));
  }

  /// The whole body: a count in the envelope, and as many numbers.
  template <class List>
  void values(const List& list) {
    envelope_.write(std::uint64_t{std::size(list)});
    whole_body_ = raw_bytes(list);
  }
  /// The whole body, without a count.
  void rest(const Bytes& bytes) { whole_body_ = bytes; }

  /// A count in the envelope, and the entries in the body: `code` names the fields of one.
  template <class Entry, class Code>
  void list(const char* name, const std::vector<Entry>& entries, const Code& code) {
    HIPPOCRYPT_CHECK(entries.size() <= max_list_entries, name);
    envelope_.write(static_cast<std::uint32_t>(entries.size()));
    EntryWriter writer{body_};
    for (const Entry& entry : entries) code(writer, entry);
  }

  Bytes finish(MessageType type) &&;

 private:
  ByteWriter envelope_, body_;
  ByteView whole_body_;
};

/// Reads the fields of an envelope, or of a list's entries. After the first error nothing more is
/// read.
class FieldReader {
 public:
  FieldReader(ByteView bytes, Status& status) : bytes_{bytes}, status_{status} {}

  std::size_t left() const { return bytes_.left(); }
  template <class Number>
  void number(Number& value) {
    take(bytes_.read<Number>(), value);
  }
  /// The length before it is a `Size`.
  template <class Size = std::uint16_t>
  void text(const char* name, std::string& value) {
    Size size{};
    number(size);
    if (size > max_text_bytes) return fail(too_long(name, size, max_text_bytes));
    ByteView read;
    take(bytes_.take(static_cast<std::size_t>(size)), read);
    value.assign(read.begin(), read.end());
  }
  template <class Enum>
  void choice(const char* name, Enum& value, Enum last) {
    std::uint8_t read = 0;
    number(read);
    if (read > static_cast<std::uint8_t>(last)) {
      return fail({Errc::malformed, std::string{"unknown "} + name + " " + std::to_string(read)});
    }
    value = static_cast<Enum>(read);
  }
  void bytes(const char* name, Bytes& value, std::size_t most);
  template <class Number>
  void list(std::vector<Number>& values, std::size_t count) {
    take(bytes_.read_list<Number>(count), values);
  }
  /// Not copied: the frame must outlive it.
  void list(ByteView& values, std::size_t count) { take(bytes_.take(count), values); }
  void fail(Error error) {
    if (status_) status_ = std::move(error);
  }

 private:
  template <class T>
  void take(Result<T> read, T& value) {
    if (!read) return fail(std::move(read).error());
    if (status_) value = std::move(read).value();
  }
  static Error too_long(const char* name, std::uint64_t size, std::size_t most);

  ByteReader bytes_;
  Status& status_;
};

/// The calls of MessageWriter, the other way.
class MessageReader {
 public:
  explicit MessageReader(const protocol::FrameView& frame);
  MessageReader(const MessageReader&) = delete;
  MessageReader& operator=(const MessageReader&) = delete;

  template <class... Numbers>
  void numbers(Numbers&... values) {
    (envelope_.number(values), ...);
  }
  void raw(std::span<std::uint8_t> value);
  void text(const char* name, std::string& value) { envelope_.text<std::uint64_t>(name, value); }
  template <class Enum>
  void choice(const char* name, Enum& value, Enum last) {
    envelope_.choice(name, value, last);
  }
  template <class List>
  void values(List& list) {
    body_.list(list, counted_body(sizeof(typename List::value_type)));
  }
  void rest(Bytes& bytes) { body_.list(bytes, body_.left()); }
  /// Counts are not believed: each entry costs bytes of the body.
  template <class Entry, class Code>
  void list(const char* name, std::vector<Entry>& entries, const Code& code) {
    const std::uint32_t count = list_size(name);
    for (std::uint32_t i = 0; i < count && status_; ++i) code(body_, entries.emplace_back());
  }

  const Status& status() const { return status_; }
  /// Errors: the first of the calls', malformed (bytes are left over).
  Status finish() const;

 private:
  /// How many values the body has. Errors: malformed (the envelope says otherwise).
  std::size_t counted_body(std::size_t value_bytes);
  std::uint32_t list_size(const char* name);

  MessageType type_;
  Status status_;
  FieldReader envelope_, body_;
};

template <class M>
concept Message = requires {
  { M::message_type } -> std::convertible_to<MessageType>;
  {&M::template code<MessageWriter, const M>};
};

template <class M>
concept ValidatedMessage = requires(const M& message) {
  { message.validate() } -> std::same_as<Status>;
};

/// A whole frame.
template <Message M>
Bytes encode(const M& message) {
  if constexpr (ValidatedMessage<M>) HIPPOCRYPT_CHECK(message.validate().has_value());
  MessageWriter writer;
  M::code(writer, message);
  return std::move(writer).finish(M::message_type);
}

/// Errors: malformed (another message, truncated, bytes left over, a text that is too long, an
/// unknown enumerator), limit_exceeded, those of M::validate().
template <Message M>
Result<M> decode(const protocol::FrameView& frame) {
  if (frame.type != M::message_type) return protocol::wrong_type(M::message_type, frame.type);
  M message{};
  MessageReader reader{frame};
  M::code(reader, message);
  HIPPOCRYPT_TRY_VOID(reader.finish());
  if constexpr (ValidatedMessage<M>) HIPPOCRYPT_TRY_VOID(message.validate());
  return message;
}

/// Errors: those of protocol::open_frame and of the message.
template <Message M>
Result<M> decode(ByteView frame) {
  HIPPOCRYPT_TRY(const auto view, protocol::open_frame(frame));
  return federation::decode<M>(view);
}

/// Whichever of these messages the frame holds. Errors: malformed (none of them), those of decode.
template <Message... Ms>
Result<std::variant<Ms...>> decode_one_of(ByteView frame) {
  using Any = std::variant<Ms...>;
  HIPPOCRYPT_TRY(const auto view, protocol::open_frame(frame));
  Result<Any> out = Error{Errc::malformed, std::string{"a message of type "} +
                                               to_string(view.type) + " does not belong here"};
  const auto attempt = [&]<class M>(std::type_identity<M>) {
    if (view.type != M::message_type) return;
    auto message = federation::decode<M>(view);
    out = message ? Result<Any>{Any{std::move(message).value()}} : std::move(message).error();
  };
  (attempt(std::type_identity<Ms>{}), ...);
  return out;
}

/// For std::visit: a function for each message.
template <class... Handlers>
struct Handle : Handlers... {
  using Handlers::operator()...;
};
template <class... Handlers>
Handle(Handlers...) -> Handle<Handlers...>;

}  // namespace hippocrypt::federation
