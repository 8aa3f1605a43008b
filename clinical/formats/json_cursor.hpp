#pragma once
// Reads JSON of any size as a stream. Memory holds one piece and the strings that are asked for,
// so that a Bundle of gigabytes and a PDF inside it cost nothing but time. A general parser would
// build every string, which is most of the work in an export of millions of resources.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

/// After the first error every call does nothing. A value of another type than a call expects is
/// skipped.
class JsonCursor {
 public:
  static constexpr std::size_t max_depth = 128;
  static constexpr std::size_t max_name_size = 4096;  ///< of keys, IDs and URLs

  /// `read_piece` appends the next piece, and returns false at the end.
  explicit JsonCursor(std::function<Result<bool>(std::string&)> read_piece)
      : read_piece_{std::move(read_piece)} {}

  /// Returns the first character of the next value without taking it; '\0' at the end.
  char peek();
  bool is_at_end() { return peek() == '\0' && at_ == piece_.size(); }

  /// Calls `read(key)` for each member of an object, and skips the values that it leaves.
  template <class Read>
  void members(const Read& read) {
    if (peek() != '{') return skip();
    std::string key;
    for (bool is_more = enter('}'); is_more; is_more = advance('}')) {
      if (!read_key(key)) return;
      is_value_taken_ = false;
      read(std::string_view{key});
      if (!is_value_taken_) skip();
    }
  }

  /// Calls `read()` for each element of a list, or once for another value; it must take the value.
  template <class Read>
  void elements(const Read& read) {
    if (peek() != '[') return read();
    for (bool is_more = enter(']'); is_more; is_more = advance(']')) read();
  }

  /// Reads the named members of an object into strings.
  void read_members(std::initializer_list<std::pair<std::string_view, std::string*>> wanted) {
    members([&](std::string_view key) {
      for (const auto& [name, text] : wanted) {
        if (key == name) read(*text);
      }
    });
  }

  /// Takes a string or a number and keeps at most `most` bytes. Returns whether that was all.
  bool read(std::string& text, std::size_t most = max_name_size);
  void skip();

  void fail(Error error);
  const std::optional<Error>& error() const { return error_; }
  std::size_t line() const { return line_; }

 private:
  bool fill();
  char next();
  bool enter(char close);
  bool advance(char close);
  bool read_key(std::string& key);
  bool read_string(std::string& text, std::size_t most);
  void read_escape(std::string& text, unsigned& high_surrogate);
  void read_literal(std::string& text);
  void fail_syntax();

  std::function<Result<bool>(std::string&)> read_piece_;
  std::string piece_, skipped_;
  std::size_t at_ = 0, line_ = 1, depth_ = 0;
  bool has_ended_ = false, is_value_taken_ = false;
  std::optional<Error> error_;
};

}  // namespace hippocrypt::notes
