#pragma once
// What the runs of an adapter's statement add up to.

#include "federation/adapter/adapter_statement.hpp"

namespace hippocrypt::federation {

/// What all runs together have cost a hospital's patients.
struct StatedTotal {
  std::string hospital;
  std::optional<double> epsilon;  ///< nothing: unknown, or infinite
  double delta = 0;
};

struct StatementSummary {
  /// "private"; "not_private" if a run had no noise; "unconfirmed" if there is any other warning.
  std::string status;
  std::vector<std::string> warnings;
  std::string unit;               ///< empty unless all runs have the same
  std::optional<double> epsilon;  ///< the largest total; nothing unless it bounds all training
  double delta = 0;               ///< the largest total
  std::vector<StatedTotal> hospitals;
};

StatementSummary summarize(const AdapterStatement& statement);

}  // namespace hippocrypt::federation
