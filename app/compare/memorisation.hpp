#pragma once
// Shows what privacy buys: a practice run is trained again with planted secrets, with DP-SGD and
// without noise. Both runs lie in a temporary folder.

#include <nlohmann/json.hpp>
#include <optional>

#include "app/audit/run_audit.hpp"
#include "app/compare/planted_secrets.hpp"
#include "privacy/statement/statement.hpp"

namespace hippocrypt::app::compare {

struct TestedModel {
  std::vector<SecretRecall> secrets = {};  ///< in the order of Memorisation::secrets
  std::optional<double> score = {};        ///< in the task's measure, on held-out notes
  privacy::Statement statement = {};

  std::size_t leaked() const;
};

struct Memorisation {
  std::string hospital;  ///< whose notes got the secrets
  std::uint64_t steps = 0;
  std::vector<PlantedSecret> secrets;
  std::string measure = {};  ///< is empty if the task has none
  std::optional<double> score_before = {};
  TestedModel without_noise = {}, with_noise = {};
};

/// A run without noise is repeated with epsilon 8. Errors: unsupported (the test does not apply to
/// this run, with the reason); those of config_of_run, start_run and recall_secret.
Result<Memorisation> audit_memorisation(const AuditOptions& options, ProgressListener& progress);

std::string memorisation_text(const Memorisation& found);
nlohmann::ordered_json memorisation_json(const Memorisation& found);

}  // namespace hippocrypt::app::compare
