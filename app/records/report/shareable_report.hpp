#pragma once
// The report that may leave the hospital.

#include <string>

#include "privacy/statement/model_history.hpp"

namespace hippocrypt::app {

/// Returns a whole page. It is given nothing but the history, so it cannot show a loss, a count
/// of patients or a time.
std::string shareable_report(const std::string& run, const privacy::ModelHistory& history,
                             const std::string& software);

}  // namespace hippocrypt::app
