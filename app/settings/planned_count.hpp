#pragma once
// With evaluation.count_first, one file of settings stands for two runs of a study: a count of
// patients, and then the training. Hospitals accept that file, so one consent covers both.

#include <filesystem>
#include <string>
#include <vector>

#include "app/settings/document.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt::app {

/// Returns the name that the settings give their run.
std::string training_name(const Document& settings);

/// Returns the overrides that turn the settings into those of their count; none if none is planned.
std::vector<std::string> count_overrides(const Document& settings);

/// Returns the same only while the count is a party's next run: it has not finished in `runs`, and
/// the training has not begun. If the user has `named` a run, that decides instead.
std::vector<std::string> next_run_overrides(const Document& settings,
                                            const std::filesystem::path& runs,
                                            const std::string& named);

/// Returns the rules whose first version the count in `runs` has used, although the settings leave
/// them open. The training keeps them, because the hospitals have consented to both runs at once.
std::vector<federation::Setting> rules_of_count(const Document& settings,
                                                const std::filesystem::path& runs);

/// Reads the planned count, after `more` overrides. Errors: those of read_federation, such as a
/// budget that does not cover both runs.
Result<federation::FederationConfig> read_planned_count(Document settings,
                                                        const std::vector<std::string>& more = {});

}  // namespace hippocrypt::app
