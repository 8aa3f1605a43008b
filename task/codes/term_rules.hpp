// The versions of the rules by which a list's terms are found. Trained heads depend on them, so a
// released version never changes.
#pragma once

#include <span>

#include "task/codes/text_tokens.hpp"

namespace hippocrypt::task {

struct TermRules {
  int version;
  std::vector<TextToken> (*tokens_of)(std::string_view text);
  // Takes a term that is an abbreviation, and a text with the same tokens.
  bool (*fits_case)(std::string_view term, std::string_view written);
  // Returns whether the tokens of a match mean in this text what they mean in their term.
  bool (*keeps_meaning)(std::string_view text, std::span<const TextToken> match);
  // As in abbreviations.hpp.
  std::string_view (*abbreviation_of)(std::string_view text, notes::TextPlace mention);
};

// Release 0.3.0 had the first rules, and heads with a task.structure below 3 keep them.
const TermRules& first_term_rules();
const TermRules& newest_term_rules();

}  // namespace hippocrypt::task
