#include "clinical/deidentify/words.hpp"

#include <utf8proc.h>

#include "base/word_boundary.hpp"

namespace hippocrypt::privacy {

std::vector<std::string_view> plain_words(std::string_view text) {
  std::vector<std::string_view> words;
  bool is_open = false;  // The last word may take the next character.
  while (!text.empty()) {
    std::size_t size = 1;
    while (size < text.size() && is_utf8_continuation(text[size])) ++size;
    const auto category = utf8proc_category(static_cast<std::int32_t>(first_code_point(text)));
    const bool counts = category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_NO;
    const bool joins = counts && begins_with_word_character(text);
    if (joins && is_open) {
      words.back() = {words.back().data(), words.back().size() + size};
    } else if (counts) {
      words.push_back(text.substr(0, size));
    }
    is_open = joins;
    text.remove_prefix(size);
  }
  return words;
}

}  // namespace hippocrypt::privacy
