#pragma once
// Reduces words to their first five characters, so that their endings do not matter.

#include <set>
#include <string>
#include <string_view>

namespace hippocrypt::task {

using Stems = std::set<std::string>;

std::string stem_of(std::string_view word);

/// Most words of up to three letters carry no content. Characters of three bytes make a word long
/// too, since it may be a single character of a script without spaces.
bool is_long_word(std::string_view word);

/// Returns the stems of a text's rouge_words().
Stems stems_of(std::string_view text);

/// Does the same for its long words.
Stems content_stems_of(std::string_view text);

Stems common_stems(const Stems& first, const Stems& second);

}  // namespace hippocrypt::task
