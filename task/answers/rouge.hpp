#pragma once
// Computes ROUGE (Lin, 2004) without stemming. On ASCII text it equals the package rouge-score.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "task/notes/fact_place.hpp"

namespace hippocrypt::task {

using RougeWords = std::vector<std::string>;

/// Returns the runs of letters and digits, after compatibility normalization and case folding. In
/// scripts that are written without spaces, each character is a word.
RougeWords rouge_words(std::string_view text);

/// Returns where such words stand in the text as it is written.
std::vector<notes::TextPlace> word_places(std::string_view text);

bool has_digit_in(std::string_view word);

/// Returns the F1 of the n-grams that both texts have.
double rouge_n(const RougeWords& reference, const RougeWords& answer, std::size_t n);

/// Returns the F1 of the longest common subsequence.
double rouge_l(const RougeWords& reference, const RougeWords& answer);

/// Returns about how much of a spoken word each of these is. In scripts without spaces, rouge_words
/// gives single characters, which are less than a word.
std::vector<double> lengths_in_words(const RougeWords& words);

}  // namespace hippocrypt::task
