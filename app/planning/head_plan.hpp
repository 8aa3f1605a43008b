#pragma once
// The part of a plan that concerns a head: its features, and the time of each phase.

#include "app/planning/run_plan.hpp"

namespace hippocrypt::app {

/// Holds the seconds that all planned hospitals take together.
struct PhaseSeconds {
  double features = 0, head = 0, lora = 0;
  double sum() const { return features + head + lora; }
};

/// Scales the plan's calibration to `config`, which is its own or that of another effort.
PhaseSeconds phase_seconds(const RunPlan& plan, const federation::FederationConfig& config);

/// Adds one of so many planned hospitals to `work`.
void count_features(const federation::FederationConfig& config,
                    const federation::HospitalData& data, std::size_t hospitals, FeatureWork& work);

/// Both are empty for a run without a head.
std::string head_plan_text(const RunPlan& plan);
nlohmann::ordered_json head_plan_json(const RunPlan& plan);

}  // namespace hippocrypt::app
