#pragma once
// Finds out whether an export could hold a withdrawn patient whom their ID does not give away.

#include <filesystem>
#include <string>

#include "federation/client/data/run_readings.hpp"
#include "federation/client/data/withdrawn_patients.hpp"

namespace hippocrypt::federation {

/// Says what follows the file's name if its notes may hold such a patient, and else nothing. They
/// may if they have no IDs, if these have a form that earlier exports lack, or if the notes were
/// read before under other IDs, one of which has withdrawn. The forms are compared with those of
/// `account` or, if that has none, with all of the home. Errors: those of the home's files.
Result<std::string> doubt_about_withdrawals(const std::filesystem::path& home,
                                            const std::string& account,
                                            const WithdrawnPatients& withdrawn,
                                            const Reading& reading, bool has_ids);

}  // namespace hippocrypt::federation
