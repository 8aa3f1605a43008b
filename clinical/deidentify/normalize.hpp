#pragma once
// Text as the rules see it, with the way back to the bytes that it stems from.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt::privacy {

/// `text` after: compatibility decomposition without marks (full-width digits, ligatures, accents),
/// every dash as '-', every quotation mark as ' or ", every blank as ' ', without zero-width and
/// soft-hyphen characters; a CR without LF is a
/// line end. A byte that is not UTF-8 becomes '?'. Letters without an
/// ASCII form stay. At most 12 times as long as what it was made of.
struct NormalizedText {
  std::string text;
  /// text.size() + 1 offsets: text[i] stems from the character at source[i]; the last is the size
  /// of the original.
  std::vector<std::uint32_t> source;
};

/// `original` has at most 2^32 - 1 bytes.
NormalizedText normalize(std::string_view original);

/// Only composes accents and blanks emoji, since either can make a whole word unknown to a
/// model's tokenizer.
NormalizedText text_for_model(std::string_view original);

/// Turns a range of the normalised text into whole characters of the original.
template <class Range>
void to_original(Range& range, const NormalizedText& normalized) {
  const auto& source = normalized.source;
  const std::uint32_t last = source[range.end - 1];
  std::size_t end = range.end;
  while (end + 1 < source.size() && source[end] == last) ++end;
  range.begin = source[range.begin];
  range.end = source[end];
}

}  // namespace hippocrypt::privacy
