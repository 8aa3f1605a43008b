#pragma once
// Looks words up in lists. A list that is one string has spaces between its words.

#include <algorithm>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "base/text.hpp"

namespace hippocrypt::notes {

template <std::size_t size>
bool is_among(const std::string_view (&words)[size], std::string_view word) {
  return std::ranges::find(words, word) != std::end(words);
}

/// Returns the byte at which the list has the word, or npos.
inline std::size_t find_word(std::string_view list, std::string_view word) {
  if (word.empty()) return list.npos;
  for (std::size_t at = list.find(word); at != list.npos; at = list.find(word, at + 1)) {
    std::string_view rest = list.substr(at);
    if ((at == 0 || list[at - 1] == ' ') && cut_at(rest, ' ') == word) return at;
  }
  return list.npos;
}

inline bool has_word(std::string_view list, std::string_view word) {
  return find_word(list, word) != list.npos;
}

/// Returns the value beside the list that has the word, or the default of its type.
template <const auto& rows>
auto look_up_word(std::string_view word) {
  using Value = decltype(rows[0].second);
  static const auto index = [] {
    std::unordered_map<std::string_view, Value> all;
    for (auto [list, value] : rows) {
      while (!list.empty()) all[cut_at(list, ' ')] = value;
    }
    return all;
  }();
  const auto found = index.find(word);
  return found == index.end() ? Value{} : found->second;
}

/// Returns the words of a text with one space between them.
inline std::string single_spaced(std::string_view text) {
  std::string line;
  for (const char c : after_spaces(text)) {
    if (!is_space(c) || !line.ends_with(' ')) line += is_space(c) ? ' ' : c;
  }
  if (line.ends_with(' ')) line.pop_back();
  return line;
}

}  // namespace hippocrypt::notes
