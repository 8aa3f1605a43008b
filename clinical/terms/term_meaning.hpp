// Tells texts apart that have nearly the same words, but another meaning.
#pragma once

#include <string_view>

namespace hippocrypt::task {

// Takes two texts as they are written. Returns whether a word has crossed "to", "due to" or the
// like, or opposites such as "left" and "right" have changed places.
bool reverses_meaning(std::string_view mention, std::string_view term);

// Takes a folded word and its stem. Returns whether it is a word of its own, and neither a slip nor
// another form of the stem `known`, from which it differs in one letter.
bool is_other_word(std::string_view word, std::string_view stem, std::string_view known);

}  // namespace hippocrypt::task
