// Finds the code of a mention, with a bounded amount of work.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "clinical/terms/term_index.hpp"

namespace hippocrypt::task {

struct FoundTerm {
  std::uint32_t term = 0, concept_number = 0;
  double score = 0;
  std::vector<std::string> rivals = {};  // all codes, if several fit equally well
};

// Returns the standard concept that a term's own maps to, or else its own, or nothing if `groups`
// allows neither. An empty list allows all.
std::optional<std::uint32_t> concept_of_term(const TermIndex& index, std::uint32_t term,
                                             const std::vector<bool>& groups);

// Finds a term with the stems of the mention. Other words may differ only where the table itself
// shows that they do not change the code.
std::optional<FoundTerm> find_term(const TermIndex& index, std::string_view mention,
                                   const std::vector<bool>& groups);

}  // namespace hippocrypt::task
