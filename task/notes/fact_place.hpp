#pragma once
// Where a text holds a value that somebody wrote down from it.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/characters.hpp"

namespace hippocrypt::notes {

/// Bytes [begin, end) of a text.
struct TextPlace {
  std::size_t begin = 0, end = 0;
  friend bool operator==(const TextPlace&, const TextPlace&) = default;
};

inline std::string_view text_at(std::string_view text, TextPlace place) {
  return text.substr(place.begin, place.end - place.begin);
}

/// Converts a place from bytes to characters.
inline TextPlace characters_at(const CharacterIndex& text, TextPlace bytes) {
  return {text.characters_before(bytes.begin), text.characters_before(bytes.end)};
}

/// Where two values are the same: capitals of A to Z and the length of white space do not count.
std::string same_value_key(std::string_view value);

/// Searches one text for many values.
class ValueFinder {
 public:
  explicit ValueFinder(std::string_view text);

  /// Returns the places of `value` as whole words, in order and without overlaps.
  std::vector<TextPlace> places_of(std::string_view value) const;
  const std::string& key() const { return key_; }

 private:
  std::string key_;                  // same_value_key() of the text
  std::vector<std::size_t> origin_;  // where its characters stand in the text
};

/// The first place of `value` as whole words, in that sense. Nothing for an empty value.
std::optional<TextPlace> find_value(std::string_view text, std::string_view value);

}  // namespace hippocrypt::notes
