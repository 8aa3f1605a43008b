#pragma once
// Compares training alone, with own noise and with shared noise, from public settings alone.

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "app/planning/learning_outlook.hpp"
#include "federation/common/federation_config.hpp"
#include "privacy/accounting/collusion.hpp"

namespace hippocrypt::app {

struct NoiseOption {
  std::string name;  ///< "alone", or a value of privacy.noise
  bool is_chosen = false;
  LearningOutlook outlook = LearningOutlook::good;
  double remaining_noise = 0;
  double epsilon = 0;  ///< It bounds this run and its count, after any crashes.
  std::optional<privacy::Collusion> collusion = {};
};

struct NoiseAdvice {
  std::vector<NoiseOption> options;  ///< Shared noise comes last, if the settings allow it.
  bool recommends_sharing = false;
  std::string recommendation;  ///< It gives the reason, too.
  std::string trust;           ///< It says what each epsilon of shared noise relies on.

  std::string text() const;
  /// Returns the same without a table. Each option is a line that begins with a dash.
  std::string prose() const;
  nlohmann::ordered_json json() const;
};

/// Returns nothing unless several hospitals train with noise.
std::optional<NoiseAdvice> noise_advice(const federation::FederationConfig& config);

}  // namespace hippocrypt::app
