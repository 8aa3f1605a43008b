#pragma once
// The spans of a text as an answer may spell them. Capitals of A to Z do not count, a character of
// a JSON string may be escaped, and one space stands for any run of white space.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "model/tokenizer/tokenizer.hpp"

namespace hippocrypt::model {

/// Returns `text` as UTF-8 with one space for each run of white space, and none at its ends.
std::string with_single_spaces(std::string_view text);

class QuotableText {
 public:
  /// The places at which the text has what was written of a value so far.
  using Matches = std::vector<ByteRange>;

  QuotableText(std::string_view text, bool is_json);

  /// Returns an empty match at each word boundary that no white space follows.
  const Matches& starts() const { return starts_; }
  /// Sets `after` to the matches that go on with a character of which `spelling` is the beginning,
  /// in lower case. Those for which it is the whole character are moved behind that.
  void follow(const Matches& before, std::string_view spelling, Matches& after) const;
  /// Returns whether the match is not empty and ends at a word boundary behind no white space.
  bool is_span(ByteRange match) const { return match.end > match.begin && is_end_[match.end]; }

 private:
  struct Spelling {
    std::string bytes;
    std::size_t end = 0;  ///< of what it stands for
  };
  void add_spellings(std::size_t begin, std::size_t end, std::string_view character);

  bool is_json_;
  std::vector<std::vector<Spelling>> spellings_;  ///< by the byte at which a character begins
  std::vector<bool> is_end_;                      ///< by byte
  Matches starts_;
};

}  // namespace hippocrypt::model
