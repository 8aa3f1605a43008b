#pragma once
// Forecasts how wide the intervals of a run's private evaluation will be.

#include <nlohmann/json.hpp>
#include <string>

#include "federation/client/evaluation/scored_units.hpp"
#include "federation/evaluation/evaluation_result.hpp"
#include "hippocrypt/notice.hpp"
#include "model/tokenizer/tokenizer.hpp"

namespace hippocrypt::app {

/// Assumes a model that is right half of the time, and that the hospitals which are not added
/// resemble those which are. The forecast depends on exact counts, so it stays in the hospital.
class EvaluationForecast {
 public:
  explicit EvaluationForecast(const federation::FederationConfig& config);

  void add_hospital(const federation::FederationConfig& config, const model::Tokenizer& tokenizer,
                    const federation::ScoredUnits& units);

  /// These need at least one hospital.
  std::string text() const;
  nlohmann::ordered_json json() const;

  /// Warns if the noise is likely to hide the score, by the public settings alone.
  static std::optional<Notice> public_warning(const federation::FederationConfig& config);

 private:
  double half_width() const;

  federation::EvaluationResult planned_;
  std::vector<double> sums_;
  std::uint32_t hospitals_ = 0, added_ = 0;
  std::size_t units_ = 0;
};

}  // namespace hippocrypt::app
