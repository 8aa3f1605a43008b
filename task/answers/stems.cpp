#include "task/answers/stems.hpp"

#include <algorithm>

#include "base/characters.hpp"
#include "task/answers/rouge.hpp"

namespace hippocrypt::task {

std::string stem_of(std::string_view word) {
  constexpr std::size_t stem_characters = 5;
  return std::string{CharacterIndex{word}.part(0, stem_characters)};
}

bool is_long_word(std::string_view word) {
  const std::size_t characters = count_characters(word);
  return characters > 3 || word.size() >= 3 * characters;
}

Stems stems_of(std::string_view text) {
  Stems stems;
  for (const std::string& word : rouge_words(text)) stems.insert(stem_of(word));
  return stems;
}

Stems common_stems(const Stems& first, const Stems& second) {
  Stems common;
  std::ranges::set_intersection(first, second, std::inserter(common, common.end()));
  return common;
}

Stems content_stems_of(std::string_view text) {
  Stems stems;
  for (const std::string& word : rouge_words(text)) {
    if (is_long_word(word)) stems.insert(stem_of(word));
  }
  return stems;
}

}  // namespace hippocrypt::task
