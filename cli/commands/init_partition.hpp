#pragma once
// The part of `init` that divides one table among simulated hospitals.

#include <functional>

#include "app/planning/study_file.hpp"
#include "cli/support/app_names.hpp"
#include "cli/support/flags.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::cli {

void add_partition_flags(CLI::App& command, PartitionAnswers& partition);

/// Errors: invalid_config (the other answers do not allow a partition).
Status check_partition(const StudyAnswers& answers, std::size_t sources, bool names_hospitals);

/// Divides the patients, and prints the result. It fills in the number of hospitals if that is
/// open, and with `derives_patients` their largest size, for which it calls `write` again. Errors:
/// those of RunNotes::partitions and `write`, and then no file is left.
Result<federation::FederationConfig> settle_partition(
    StudyAnswers& answers, bool derives_patients, federation::FederationConfig config,
    const std::function<Result<federation::FederationConfig>()>& write);

}  // namespace hippocrypt::cli
