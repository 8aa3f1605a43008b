#include "privacy/statement/lay_summary.hpp"

#include <fmt/format.h>

namespace hippocrypt::privacy {

std::vector<Passage> lay_summary(const Statement& statement) {
  if (statement.progress == RunProgress::untrained) return {release_passage(statement)};
  Passage meaning = lay_passage(statement, std::nullopt, statement.unit);
  const bool has_only_public_data =
      statement.status == StatementStatus::confirmed && !statement.epsilon;
  if (has_only_public_data) meaning.paragraphs = {headline(statement)};
  return {release_passage(statement), std::move(meaning),
          checks_passage(statement.status != StatementStatus::not_private)};
}

Passage checks_passage(bool is_private) {
  Passage checks{"What must be checked"};
  if (!is_private) {
    checks.items = {"The model and all that it writes are kept as safely as the notes."};
    return checks;
  }
  checks.items = {
      "No label, instruction or example identifies a patient, because those leave unprotected.",
      "Each patient has one ID, and no training or tuning on their notes went unrecorded.",
      "No hospital's own statement has a reservation that the other parties were not told of.",
      "Only the adapter's folder leaves, and no run folder, internal report or extracted table."};
  return checks;
}

std::string charge_sentence(const std::string& hospital, bool has_trained, bool has_scored) {
  if (!has_trained && !has_scored) {
    return fmt::format(
        "This run has charged nothing to the hospital {}, and has trained nothing on its notes.",
        hospital);
  }
  const char* purpose = has_scored ? "train and evaluate a model" : "train a model";
  if (!has_trained) purpose = "evaluate a model or count patients, but not to train";
  return fmt::format("In this run, the hospital {} has used its notes to {}.", hospital, purpose);
}

}  // namespace hippocrypt::privacy
