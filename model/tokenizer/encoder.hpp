#pragma once
// Inside of Tokenizer: one call of encode.

#include <algorithm>
#include <bit>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "model/tokenizer/tokenizer_tables.hpp"

namespace hippocrypt::model {

/// Remembers where in its output one encoding has put the tokens of a word; the words' text must
/// outlive it. A word that falls on another's place replaces it, so that the size is bounded and no
/// time is lost on words that come once.
class WordCache {
 public:
  struct Entry {
    const char* text = nullptr;
    std::uint32_t size = 0;              ///< bytes
    std::uint32_t first = 0, count = 0;  ///< of the output's tokens
    bool holds(std::string_view word) const {
      return text != nullptr && std::string_view{text, size} == word;
    }
  };

  explicit WordCache(std::size_t text_bytes)
      : entries_(std::bit_ceil(std::clamp<std::size_t>(text_bytes / 4, 16, 1u << 15))) {}

  /// The place of a word, which holds it or another.
  Entry& at(std::string_view word) { return entries_[hash_bytes(word) & (entries_.size() - 1)]; }

 private:
  std::vector<Entry> entries_;
};

class Tokenizer::Encoder {
 public:
  /// The tables and the text must outlive it. BPE is faster if it need not locate its tokens.
  Encoder(const Tables& tables, std::string_view text, bool locates);

  /// Appends the prefix or the suffix.
  void append_frame(std::span<const TokenId> ids);
  void append_added(const AddedTokens::Found& token);
  /// A stretch between added or special tokens, from byte `offset` of the text. Errors:
  /// limit_exceeded (PatternLimits, normalize_text).
  Status append_stretch(std::string_view text, std::size_t offset);
  std::vector<TokenId> take_ids() &&;
  std::vector<LocatedToken> take_located() &&;

 private:
  void append(std::span<const TokenId> ids) { ids_.insert(ids_.end(), ids.begin(), ids.end()); }
  /// Appends a byte-level stretch that NFC or a prefix space may change.
  Status append_rewritten(std::string_view text, std::size_t offset);
  Status append_byte_level(std::string_view text, std::size_t offset);
  void append_sentencepiece(std::string_view text, std::size_t offset);
  /// These two locate the ids that have no place yet, which are those of `text`.
  void locate_bytes(std::string_view text, std::size_t offset);
  void locate_spaced(std::string_view text, std::size_t offset, bool has_prefix);
  void trim_spaces(LocatedToken& token) const;
  void append_word(std::string_view word);
  /// Merges symbols_ and the word's.
  void append_symbols_and(std::string_view word);

  const Tables& tables_;
  std::string_view text_;
  bool locates_;
  std::vector<LocatedToken> located_;
  std::vector<TokenId> ids_;      ///< incomplete with WordPiece and Unigram, which always locate
  std::vector<TokenId> symbols_;  ///< of the word at hand
  WordCache cache_;
  std::deque<std::string> normalized_;  ///< texts that the cache refers to
};

}  // namespace hippocrypt::model
