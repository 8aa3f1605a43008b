#pragma once
// Decides how many layers go to the blind server, by the model of time for every split. Only public
// settings go in, because the server sees the choice.

#include <optional>

#include "federation/common/hint_storage.hpp"
#include "federation/plan/run_time.hpp"

namespace hippocrypt::federation {

struct Circumstances {
  Speeds speeds;
  std::optional<ServerLine> line;  ///< none: the server shares the hospital's process
  std::uint32_t least_server_blocks =
      0;  ///< the hospital lacks the weights or the memory for these
  HintStorage hints = {.keeps_single_use = false};
};

struct Placement {
  std::uint32_t server_blocks = 0;
  double step_seconds = 0;
  double run_seconds = 0;  ///< with hints, hidden states and two evaluations
};

/// Returns the times for notes that fill the share `fill` of their public bounds, such as
/// max_patient_tokens.
Placement time_placement(FederationConfig config, const model::ModelConfig& shape,
                         const Circumstances& given, std::uint32_t server_blocks, double fill = 1);

/// Returns given.least_server_blocks, unless a server beyond a network link at least halves the
/// run's time although half of what it gets is padding. Then it returns the fastest split.
std::uint32_t choose_server_blocks(const FederationConfig& config, const model::ModelConfig& shape,
                                   const Circumstances& given);

/// The Mbit/s from which the server gets more blocks than it must; none if no line is fast enough.
/// The round trip is that of given.line.
std::optional<double> break_even_megabits(const FederationConfig& config,
                                          const model::ModelConfig& shape, Circumstances given);

}  // namespace hippocrypt::federation
