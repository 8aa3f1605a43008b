#pragma once
// What one model found in notes whose facts are known, as text and as JSON.

#include <cstddef>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "notes/fact_scores.hpp"

namespace hippocrypt::app {

struct FactOutcome {
  std::string name;                           ///< of the adapter
  std::vector<notes::CountsByKind> patients;  ///< the same, in the same order, for every model
  std::size_t unanswered = 0;                 ///< notes whose prompts were too long

  notes::CountsByKind counts() const;
};

/// {version, notes, patients, models: [{model, unanswered, all, kinds, change}]}; `change` is
/// against the first.
nlohmann::ordered_json outcomes_json(const std::vector<FactOutcome>& outcomes, std::size_t notes);

/// The kinds of the first two, and a table of all if there are more.
std::string outcomes_text(const std::vector<FactOutcome>& outcomes, std::size_t notes);

}  // namespace hippocrypt::app
