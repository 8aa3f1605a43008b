#pragma once
// What the coordinator's next run takes over from the study's earlier ones.

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "app/study/invite.hpp"

namespace hippocrypt::app {

struct LabelAdditions {
  std::vector<std::string> labels, name_tables;
  std::string encoding = {};  ///< of the tables that are not UTF-8
};

/// Returns `overrides`, completed with the settings that add labels and names to the study's, and
/// with adapter.start as the aggregator finds it. Errors: invalid_config, those of the study's
/// files and of add_names_of_file.
Result<std::vector<std::string>> next_run_settings(const CoordinatorFolder& folder,
                                                   std::vector<std::string> overrides,
                                                   const LabelAdditions& additions,
                                                   const OnNotice& note);

/// Returns the start that `given` names: a run in `runs`, an adapter's folder or "none". If that is
/// empty, the run keeps the start of the `earlier` invitation. If `changes` make it a new run, it
/// gets the newest model that the study has trained. Errors: invalid_config (the run has begun),
/// those of find_adapter, read_statement and check_base_of_start.
Result<StudyStart> choose_start(const std::filesystem::path& runs,
                                const federation::FederationConfig& next, const std::string& given,
                                const Invitation& earlier, std::span<const SettingChange> changes);

/// Warns if the budget cannot cover `next` at hospitals that took part in the earlier runs.
std::optional<Notice> short_budget_warning(const CoordinatorFolder& folder,
                                           const federation::FederationConfig& next);

}  // namespace hippocrypt::app
