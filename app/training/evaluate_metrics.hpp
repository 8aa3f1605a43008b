#pragma once
// Evaluates a program's own metrics at one hospital.

#include <memory>
#include <span>

#include "app/training/judge_run.hpp"
#include "hippocrypt/metric.hpp"

namespace hippocrypt::app {

/// Refuses, before a run starts, a null metric and names that are empty or repeated. Errors:
/// invalid_config.
Status check_metrics(std::span<const std::shared_ptr<Metric>> metrics);

/// Tells each metric's value, or a warning, on each hospital's held-out notes before and after the
/// run. It computes locally. Call it only after the run has ended, so that no other party can see
/// its duration.
void tell_metrics(std::span<const std::shared_ptr<Metric>> metrics, const FinishedRun& run,
                  RunChannel& channel);

}  // namespace hippocrypt::app
