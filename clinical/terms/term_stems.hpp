// The words of a term that carry its meaning, in a form that spelling variants share.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace hippocrypt::task {

// Takes folded text. Articles, prepositions and "unspecified" are left out, endings of gender and
// number are cut off, numbers are written in digits, and a negation is joined to its word.
std::vector<std::string> term_stems(std::string_view folded);

// Returns whether term_stems leaves the word out.
bool is_filler(std::string_view word);

inline bool is_negated_stem(std::string_view stem) { return stem.starts_with('!'); }

// Returns the term without what stands in brackets, without a clause such as ", unspecified
// organism" or ", NOS", and without such a word at its beginning or end.
std::string without_optional_words(std::string_view term);

// Returns the stems that differ by one slip of the keyboard. Similar words with another meaning
// mostly differ in their first letters or in one letter of a short word, which are no slips.
std::vector<std::string> respellings(const std::string& stem);

// A term's key is the sum of its stems' keys, whatever their order. The high bits count the stems.
std::uint64_t stem_key(std::string_view stem);

inline constexpr unsigned key_size_shift = 48;

}  // namespace hippocrypt::task
