#pragma once
// Evaluates a program's own metrics at one hospital.

#include <cstddef>
#include <filesystem>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "federation/client/data/run_notes.hpp"
#include "hippocrypt/metric.hpp"

namespace hippocrypt::app {

struct MetricOutcome {
  std::string name;
  double value = 0;
  std::string warning = {};  ///< a whole sentence on why there is no value; empty: there is one
};

/// Refuses, before a run starts, a null metric and names that are empty or repeated. Errors:
/// invalid_config.
Status check_metrics(std::span<const std::shared_ptr<Metric>> metrics);

/// Returns an outcome for each metric, on the held-out notes of config.hospitals[hospital] and the
/// base model with the adapter in the folder `adapter` (empty: none). It computes locally and never
/// fails. Call it only after the run has ended, so that no other party can see its duration.
std::vector<MetricOutcome> evaluate_metrics(std::span<const std::shared_ptr<Metric>> metrics,
                                            const federation::FederationConfig& config,
                                            federation::RunNotes& notes, std::size_t hospital,
                                            const std::filesystem::path& adapter);

}  // namespace hippocrypt::app
