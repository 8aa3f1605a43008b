#include "task/notes/fact_place.hpp"

#include <vector>

#include "base/text.hpp"
#include "base/word_boundary.hpp"

namespace hippocrypt::notes {

ValueFinder::ValueFinder(std::string_view text) : key_(text.size(), ' '), origin_(text.size()) {
  std::size_t size = 0;
  char last = ' ';
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = is_space(text[i]) ? ' ' : to_lower(text[i]);
    if (c == ' ' && last == ' ') continue;
    key_[size] = last = c;
    origin_[size++] = i;
  }
  key_.resize(size > 0 && last == ' ' ? size - 1 : size);
}

std::vector<TextPlace> ValueFinder::places_of(std::string_view value) const {
  const std::string wanted = same_value_key(value);
  std::vector<TextPlace> places;
  if (wanted.empty()) return places;
  for (std::size_t at = key_.find(wanted); at != std::string::npos;) {
    const std::size_t end = at + wanted.size();
    const bool is_whole = is_word_boundary(key_, at) && is_word_boundary(key_, end);
    if (is_whole) places.push_back({origin_[at], origin_[end - 1] + 1});
    at = key_.find(wanted, is_whole ? end : at + 1);
  }
  return places;
}

std::string same_value_key(std::string_view value) { return ValueFinder{value}.key(); }

std::optional<TextPlace> find_value(std::string_view text, std::string_view value) {
  const std::vector<TextPlace> places = ValueFinder{text}.places_of(value);
  if (places.empty()) return {};
  return places.front();
}

}  // namespace hippocrypt::notes
