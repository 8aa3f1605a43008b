#pragma once
// What the coordinator's next run takes over from the study's earlier ones.

#include <optional>
#include <string>
#include <vector>

#include "app/study/invite.hpp"

namespace hippocrypt::app {

struct LabelAdditions {
  std::vector<std::string> labels, name_tables;
};

/// Returns `overrides`, completed with the settings that add labels and names to the study's, and
/// with adapter.start as the aggregator finds it. Errors: invalid_config, those of the study's
/// files and of add_names_of_file.
Result<std::vector<std::string>> next_run_settings(const CoordinatorFolder& folder,
                                                   std::vector<std::string> overrides,
                                                   const LabelAdditions& additions,
                                                   const OnNotice& note);

struct EarlierRuns {
  std::string newest = {};  ///< that has trained a model; empty: none has
  /// It warns if the budget cannot cover the next run at hospitals that took part in them.
  std::optional<Notice> short_budget = {};
};

/// Looks at the aggregator's finished runs, except those with the name of `next`.
EarlierRuns earlier_runs_of(const CoordinatorFolder& folder,
                            const federation::FederationConfig& next);

}  // namespace hippocrypt::app
