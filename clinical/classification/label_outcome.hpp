#pragma once
// What models predicted for notes whose labels are known, as JSON and as text.

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "clinical/classification/known_labels.hpp"

namespace hippocrypt::task {

struct LabelOutcome {
  std::string name;   ///< of the adapter
  KnownLabels known;  ///< has the same notes and labels for every model
};

/// Returns the document that task/scoring/README.md describes. `outcomes` must not be empty.
nlohmann::ordered_json label_outcomes_json(const std::vector<LabelOutcome>& outcomes);

/// Returns the tables of that document: details of the model `detailed`, then all models.
std::string label_outcomes_text(const nlohmann::ordered_json& document, std::size_t detailed);

/// Takes such a document for each of one or more fields, by name, and returns their main measures.
std::string fields_table(const nlohmann::ordered_json& fields);

}  // namespace hippocrypt::task
