#pragma once
// Tells English notes from others, and names the months of some languages.

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "hippocrypt/notice.hpp"

namespace hippocrypt::privacy {

struct Language {
  std::string_view frequent_words;  ///< between spaces
  std::array<std::string_view, 12> months;
};

/// Returns the languages whose written dates can be shifted, English first.
std::span<const Language> date_languages();
/// Returns the one of them that fits the beginning of the text best.
const Language& date_language_of(std::string_view text);

/// Returns whether a text has few English words, and also the frequent words or the letters of
/// another language. A table of names has only the first.
bool shows_other_language(std::string_view text);

/// Counts the notes that are long enough to tell whether they are English.
struct LanguageCounts {
  std::uint64_t judged = 0, foreign = 0;

  void add(std::string_view note);
  /// A few English notes, such as lists of results, always look foreign.
  bool has_foreign() const { return foreign > 0 && 50 * foreign >= judged; }
  /// Returns the warning for notes that the English rules have searched.
  std::optional<Notice> warning() const;
};

}  // namespace hippocrypt::privacy
