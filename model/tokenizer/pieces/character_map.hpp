#pragma once
// Applies SentencePiece's compiled normalisation rules ("precompiled_charsmap"). They consist of
// the size of a double-array trie, that trie, and the zero-terminated replacements that it names.

#include <optional>
#include <string_view>

#include "model/tokenizer/pieces/traced_text.hpp"

namespace hippocrypt::model {

class CharacterMap {
 public:
  /// Returns nothing if the sizes do not fit. `compiled` must outlive the map.
  static std::optional<CharacterMap> of(std::string_view compiled);

  /// Returns false, and leaves the text as it is, if it grows to more than `limit` characters.
  bool apply(TracedText& text, std::size_t limit) const;

 private:
  CharacterMap() = default;
  std::uint32_t unit(std::size_t index) const;
  /// Returns the replacement of the shortest start of `key` that has one.
  std::optional<std::string_view> find(std::string_view key) const;

  std::string_view trie_, replacements_;
};

}  // namespace hippocrypt::model
