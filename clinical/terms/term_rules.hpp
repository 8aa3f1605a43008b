// The versions of the rules by which a list's terms are found. Trained heads depend on them, so a
// released version never changes.
#pragma once

#include <span>

#include "clinical/terms/text_tokens.hpp"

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
  // Returns whether a token reverses the term behind it, as "non" does.
  bool (*is_negating)(const TextToken& token);
  // Without a hyphen, such a token has no effect on the next sentence or cell.
  bool ends_negation_with_sentence;
};

// Release 0.3.0 had the first rules, and heads with a task.structure below 3 keep them.
const TermRules& first_term_rules();
// Release 0.4.0 had the second rules, and all later heads keep them.
const TermRules& second_term_rules();
// A list without a head has these.
const TermRules& newest_term_rules();

}  // namespace hippocrypt::task
