#pragma once
// Finds out whether an export could hold a withdrawn patient whom their ID does not give away.

#include <filesystem>
#include <string>

#include "federation/client/data/run_readings.hpp"
#include "federation/client/data/withdrawn_patients.hpp"

namespace hippocrypt::federation {

/// Returns whether the IDs of `reading` have a form that earlier exports lack, or whether its notes
/// were read before under other IDs, one of which has withdrawn. The forms are compared with those
/// of `account` or, if that has none, with all of the home. Errors: those of the home's files.
Result<bool> may_hide_withdrawals(const std::filesystem::path& home, const std::string& account,
                                  const WithdrawnPatients& withdrawn, const Reading& reading);

}  // namespace hippocrypt::federation
