// Finds the places at which a text matches a pattern.
#pragma once

#include <re2/re2.h>

#include <string_view>
#include <vector>

#include "task/notes/fact_place.hpp"

namespace hippocrypt::notes {

inline bool has_match(std::string_view text, const RE2& pattern) {
  return RE2::PartialMatch({text.data(), text.size()}, pattern);
}

/// Returns the matches from left to right. The pattern must not match an empty text.
inline std::vector<TextPlace> matched_places(std::string_view text, const RE2& pattern) {
  std::vector<TextPlace> places;
  re2::StringPiece match;
  while (pattern.Match({text.data(), text.size()}, places.empty() ? 0 : places.back().end,
                       text.size(), RE2::UNANCHORED, &match, 1)) {
    const auto begin = static_cast<std::size_t>(match.data() - text.data());
    places.push_back({begin, begin + match.size()});
  }
  return places;
}

}  // namespace hippocrypt::notes
