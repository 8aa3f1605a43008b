#pragma once
// XML as a stream of events, through expat. Nothing is fetched, and a document with a DTD of its
// own is refused, so that no entity is ever expanded.

#include <cstddef>
#include <memory>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

inline constexpr std::size_t max_xml_depth = 256;
/// The most bytes of one tag or comment. Text has no limit here, because it comes in pieces.
inline constexpr std::size_t max_xml_tag_bytes = std::size_t{4} << 20;

/// The attributes of an element, valid during XmlHandler::begin.
class XmlAttributes {
 public:
  /// Takes names and values in turn, up to a null pointer.
  explicit XmlAttributes(const char* const* pairs) : pairs_{pairs} {}
  /// Returns the value of the attribute with this local name ("id" also finds r:id), or "".
  std::string_view get(std::string_view name) const;

 private:
  const char* const* pairs_;
};

/// Receives the events. Names have no prefix, all text is UTF-8, and an error ends the reading.
class XmlHandler {
 public:
  virtual ~XmlHandler() = default;
  virtual Status begin(std::string_view name, const XmlAttributes& attributes) = 0;
  virtual Status end(std::string_view name) = 0;
  /// Receives character data, which may come in any number of pieces.
  virtual Status text(std::string_view piece) = 0;
};

class XmlReader {
 public:
  /// The document names its own encoding, unless `is_utf8` says that it has been decoded.
  explicit XmlReader(XmlHandler& handler, bool is_utf8 = false);
  XmlReader(const XmlReader&) = delete;
  XmlReader& operator=(const XmlReader&) = delete;
  ~XmlReader();

  /// Reads the next bytes. No message quotes the document. Errors: malformed, unsupported (an
  /// entity, an encoding), limit_exceeded, and those of the handler, unchanged.
  Status add(std::string_view bytes);
  /// Says that the document ends here. Errors: the same.
  Status finish();
  /// Returns the line that is being read or that has the error, from 1.
  std::size_t line() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

/// Returns the local name of the first element in `start`, or "" if it does not begin as XML does.
std::string_view xml_root_name(std::string_view start);

}  // namespace hippocrypt::notes
