#pragma once
// The data files of this library, compiled in.

#include <string_view>

#include "base/text.hpp"

namespace hippocrypt::privacy {

/// The text of data/deidentify/NAME.txt, or of corpus/NAME.txt for "heldout" and "development". The
/// file must be one of those that CMakeLists.txt lists.
std::string_view embedded_file(std::string_view name);

/// Calls `visit` with each word of `text`; lines from # on are comments.
template <class Visit>
void for_each_word(std::string_view text, Visit visit) {
  while (!text.empty()) {
    std::string_view line = cut_at(text, '\n');
    if (line.starts_with('#')) continue;
    while (!line.empty()) {
      if (const std::string_view word = cut_at(line, ' '); !word.empty()) visit(word);
    }
  }
}

}  // namespace hippocrypt::privacy
