#pragma once
// An internal run that builds on a study keeps what the study has learned. It moves the head only a
// little, holds it fixed while LoRA is trained, and then goes only a part of the way from its
// start.

#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

/// Returns that part of the way. The fewer patients a hospital has, the more it relies on the
/// study.
inline double own_share(const FederationConfig& config) {
  constexpr double largest_share = 0.8, patients_for_half = 100;
  const auto patients = static_cast<double>(config.privacy.patients);
  return largest_share * patients / (patients + patients_for_half);
}

}  // namespace hippocrypt::federation
