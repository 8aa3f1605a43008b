#pragma once
// Divides text of any script into words, without a model's tokenizer.

#include <string_view>
#include <vector>

namespace hippocrypt::privacy {

/// Returns the runs of letters and digits, as views into the text. In scripts that are written
/// without spaces, each character is a word.
std::vector<std::string_view> plain_words(std::string_view text);

}  // namespace hippocrypt::privacy
