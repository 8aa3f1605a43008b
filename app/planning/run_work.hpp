#pragma once
// Counts a decoder run's multiplications by frozen weights, from which times are forecast for a
// kind of adapter whose steps were not timed.

#include "federation/client/data/hospital_data.hpp"
#include "federation/common/federation_config.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::app {

/// A forecast assumes that so many tokens open an answer.
inline constexpr std::size_t usual_invocation_tokens = 4;

/// Counts the tokens that a hospital's patients give to one epoch.
struct EpochTokens {
  double all = 0, of_answers = 0;
  double sequences = 0;  ///< that these tokens form

  /// Adds the share `weight` of what these units give.
  void add(std::span<const federation::DataUnit> units, double weight = 1);
};

struct Multiplications {
  double local = 0, at_server = 0;

  double both() const { return local + at_server; }
};

struct RunWork {
  std::uint64_t step_count = 0;
  Multiplications steps = {}, preparation = {};
};

/// Needs a configuration that has decided which layers a blind server gets.
RunWork work_of_run(const federation::FederationConfig& config, const model::ModelConfig& shape,
                    const EpochTokens& tokens);

}  // namespace hippocrypt::app
