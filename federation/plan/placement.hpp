#pragma once
// How many blocks go to the blind server: a simulated clock runs through one hospital's training
// with measured speeds, for every split. Only public settings go in, because the server sees the
// choice.

#include <optional>

#include "federation/common/federation_config.hpp"
#include "federation/common/hint_storage.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::federation {

/// Seconds for one token, with all threads at work.
struct Speeds {
  double home_weight = 0;    ///< a multiplication by one int8 weight at the hospital
  double server_weight = 0;  ///< the same on ciphertexts at the server
  double cipher_value = 0;   ///< to encrypt or decrypt one value, with its checks
  double block_rest = 0;     ///< attention, norms and adapter of a block, forward and backward
  double head = 0;           ///< forward and backward
  double packed_weight = 0;  ///< replaces home_weight for packed layers; 0: there are none
};

struct ServerLine {
  double up_bytes_per_s = 0, down_bytes_per_s = 0, round_trip_s = 0;

  static ServerLine of_megabits(double megabits, double round_trip_s) {
    return {megabits * 1e6 / 8, megabits * 1e6 / 8, round_trip_s};
  }
};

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

/// Returns the times for notes that fill their public bounds, such as max_patient_tokens.
Placement time_placement(const FederationConfig& config, const model::ModelConfig& shape,
                         const Circumstances& given, std::uint32_t server_blocks);

/// Returns given.least_server_blocks, unless a server beyond a network link at least halves the
/// run's time although half of what it gets is padding. Then it returns the fastest split.
std::uint32_t choose_server_blocks(const FederationConfig& config, const model::ModelConfig& shape,
                                   const Circumstances& given);

/// The Mbit/s from which the server gets more blocks than it must; none if no line is fast enough.
/// The round trip is that of given.line.
std::optional<double> break_even_megabits(const FederationConfig& config,
                                          const model::ModelConfig& shape, Circumstances given);

}  // namespace hippocrypt::federation
