#pragma once
// Turns the tokens of one sequence into its text, while they are written.

#include <mutex>
#include <span>
#include <string>

#include "task/generation/token_text.hpp"

namespace hippocrypt::task {

/// One thread may add tokens while another takes pieces.
class TextStream {
 public:
  /// The text ends before the first of `stops`, which must outlive the stream. If `trims` is set,
  /// it has no white space at either end.
  TextStream(const model::Tokenizer& tokenizer, std::span<const std::string> stops, bool trims)
      : decoder_{tokenizer}, stops_{stops}, trims_{trims} {}

  /// Returns false once a stop text has appeared.
  bool push(std::uint32_t token);
  /// Returns the whole text. No token may follow.
  std::string finish();
  /// Adds `more` to a finished text, unless a stop text has ended it, and returns the whole.
  std::string extend(std::string_view more);
  /// Empties a finished text, of which no piece has been taken.
  void clear();
  /// Returns what is new since the last call, and sure to stay.
  std::string take_piece();

 private:
  void append(std::string_view piece);
  std::string_view settled() const;

  std::mutex mutex_;
  TokenText decoder_;
  std::span<const std::string> stops_;
  bool trims_, has_ended_ = false, is_finished_ = false;
  std::string text_;
  std::size_t taken_ = 0;
};

}  // namespace hippocrypt::task
