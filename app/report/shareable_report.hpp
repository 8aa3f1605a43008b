#pragma once
// The report that may leave the hospital.

#include <string>

#include "federation/adapter/adapter_statement.hpp"

namespace hippocrypt::app {

/// Returns a whole page. It is given nothing but the statement, so it cannot show a loss, a count
/// of patients or a time.
std::string shareable_report(const federation::AdapterStatement& statement,
                             const std::string& software);

}  // namespace hippocrypt::app
