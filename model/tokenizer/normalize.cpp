#include "model/tokenizer/normalize.hpp"

#include <algorithm>
#include <cstdint>

#include "model/tokenizer/pieces/normal_forms.hpp"

namespace hippocrypt::model {

bool nfc_may_change(std::string_view text) {
  // The first character that NFC may change, alone or with one before it, is U+0300: CC 80.
  return std::any_of(text.begin(), text.end(),
                     [](char c) { return static_cast<std::uint8_t>(c) >= 0xCC; });
}

std::optional<std::string> to_nfc(std::string_view text) {
  if (!nfc_may_change(text)) return {};
  TracedText traced = trace_text(text);
  to_normal_form({.composed = true}, traced, SIZE_MAX);
  std::string out;
  for (const TracedCharacter& one : traced) append_code(one.code, out);
  if (out == text) return {};
  return out;
}

}  // namespace hippocrypt::model
