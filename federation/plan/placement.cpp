#include "federation/plan/placement.hpp"

#include <algorithm>
#include <cmath>

#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/plan/server_traffic.hpp"

namespace hippocrypt::federation {
namespace {

/// A choice must not depend on the notes, so it assumes that they fill this share of their public
/// bounds. Local compute skips the rest, and a blind server gets it as padding.
constexpr double assumed_fill = 0.5;
/// Timings on a busy machine are off by tens of percent, so a server must be this many times as
/// fast as the alternative.
constexpr double required_speedup = 2;

/// Returns the tokens of notes that fill the share `fill` of their public bounds.
NoteTokens assumed_tokens(const FederationConfig& config, double fill) {
  const PrivacyConfig& privacy = config.privacy;
  const StepRoom room = step_room(config.training, config.encryption);
  double epoch = std::min(privacy.expected_lot * config.training.patient_step_tokens(),
                          static_cast<double>(room.lot_capacity())) /
                 privacy.sampling_rate;
  if (config.head.tokens > 0) epoch = std::min(epoch, static_cast<double>(config.head.tokens));
  const double units = privacy.expected_lot / privacy.sampling_rate;
  return {.epoch = fill * epoch,
          .answers = fill * epoch,
          .heldout = fill * static_cast<double>(eval_capacity(config.encryption)),
          .prepared = fill * static_cast<double>(assumed_feature_tokens(config)),
          .states = fill * units * config.training.max_patient_tokens};
}

/// A blind server can prepare the notes only within a public bound.
bool lacks_token_bound(const FederationConfig& config, const model::ModelConfig& shape) {
  return feature_token_bound(config) == 0 &&
         std::ranges::any_of(run_passes(config, shape).preparation, [&](const ModelPass& pass) {
           return pass.holds_notes && pass.first < config.encryption.server_blocks;
         });
}

}  // namespace

Placement time_placement(FederationConfig config, const model::ModelConfig& shape,
                         const Circumstances& given, std::uint32_t server_blocks, double fill) {
  config.encryption.oracle = OracleKind::automatic;
  config.encryption.server_blocks = server_blocks;
  const auto traffic = server_traffic(config, shape, given.hints);
  if (!traffic) return {server_blocks, HUGE_VAL, HUGE_VAL};  // no server can hold the model
  RunTime time =
      TimeModel{config, shape, given.speeds, given.line}.of_run(assumed_tokens(config, fill));
  if (given.line) {
    time.step += static_cast<double>(traffic->step_hints.down) / given.line->down_bytes_per_s;
    time.set_up += static_cast<double>(traffic->setup.down + traffic->preparation_hints.down) /
                   given.line->down_bytes_per_s;
  }
  return {server_blocks, time.step,
          lacks_token_bound(config, shape) ? HUGE_VAL : time.total(config.lora_steps())};
}

std::uint32_t choose_server_blocks(const FederationConfig& config, const model::ModelConfig& shape,
                                   const Circumstances& given) {
  std::uint32_t chosen = given.least_server_blocks;
  if (!given.line) return chosen;
  double to_beat =
      time_placement(config, shape, given, chosen, assumed_fill).run_seconds / required_speedup;
  for (std::uint32_t blocks = given.least_server_blocks + 1; blocks <= shape->blocks; ++blocks) {
    // Layers above the head do not run, and a server that has all others spares their weights.
    if (blocks >= config.layers_used(shape->blocks) && blocks < shape->blocks) continue;
    const double seconds = time_placement(config, shape, given, blocks, assumed_fill).run_seconds;
    if (seconds < to_beat) {
      to_beat = seconds;
      chosen = blocks;
    }
  }
  return chosen;
}

std::optional<double> break_even_megabits(const FederationConfig& config,
                                          const model::ModelConfig& shape, Circumstances given) {
  const double round_trip = given.line ? given.line->round_trip_s : 0;
  const auto server_gains = [&](double megabits) {
    given.line = ServerLine::of_megabits(megabits, round_trip);
    return choose_server_blocks(config, shape, given) > given.least_server_blocks;
  };
  double slow = 1, fast = 400'000;
  if (!server_gains(fast)) return std::nullopt;
  while (fast > 1.02 * slow) {
    const double middle = std::sqrt(slow * fast);
    (server_gains(middle) ? fast : slow) = middle;
  }
  return fast;
}

}  // namespace hippocrypt::federation
