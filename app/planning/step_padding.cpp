#include "app/planning/step_padding.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/plan/run_passes.hpp"
#include "privacy/accounting/overflow.hpp"

namespace hippocrypt::app {
namespace {

using federation::close_bound;

constexpr double overflows_per_run = 1e-3;

std::uint64_t parts_for(std::uint64_t whole, std::uint64_t part) {
  return (whole + part - 1) / part;
}

/// Returns the smallest round capacity that batches hardly ever exceed, or else `present`.
std::uint64_t close_capacity(const federation::FederationConfig& config,
                             const federation::LocalPlan& plan, std::uint64_t present) {
  const auto tokens = federation::token_counts(plan.data.train);
  const double allowed = overflows_per_run / static_cast<double>(config.lora_steps());
  for (std::uint64_t capacity = close_bound(config.training.max_patient_tokens); capacity < present;
       capacity = close_bound(capacity + 1)) {
    const auto overflow = privacy::overflow_probability(
        tokens, plan.params.sampling_rate, {capacity, config.training.patient_step_tokens()});
    if (overflow && overflow->probability <= allowed) return capacity;
  }
  return present;
}

struct UnitExtent {
  std::uint64_t sequence_tokens = 0, step_tokens = 0;
};

UnitExtent largest_extent(const std::vector<federation::DataUnit>& units) {
  UnitExtent most;
  for (const federation::DataUnit& unit : units) {
    most.step_tokens = std::max<std::uint64_t>(most.step_tokens, unit.most_step_tokens());
    for (const auto& sequence : unit.sequences)
      most.sequence_tokens = std::max<std::uint64_t>(most.sequence_tokens, sequence.size());
  }
  return most;
}

}  // namespace

std::vector<std::string> close_step_settings(const federation::FederationConfig& config,
                                             const federation::LocalPlan& plan,
                                             std::size_t tile_tokens) {
  const federation::StepRoom present = federation::step_room(config.training, config.encryption);
  const std::uint64_t capacity = close_capacity(config, plan, present.lot_capacity());
  const std::uint64_t tiles =
      parts_for(std::min<std::uint64_t>(capacity, present.pass_tokens), tile_tokens);
  federation::StepRoom room{1, tiles * tile_tokens, present.max_unit_tokens};
  while (room.lot_capacity() < capacity) ++room.passes;
  if (room.passes * room.pass_tokens >= step_tokens(config)) return {};
  return {fmt::format("encryption.train_tiles={}", tiles),
          fmt::format("training.accumulate={}", room.passes)};
}

std::vector<std::string> close_heldout_settings(const federation::FederationConfig& config,
                                                const federation::LocalPlan& plan,
                                                std::size_t tile_tokens) {
  // The room for one more note shows that none was left out.
  const std::uint64_t tokens =
      federation::DataUnit{plan.data.heldout}.token_count() + config.training.max_note_tokens;
  const std::uint64_t tiles = parts_for(tokens, tile_tokens);
  if (tiles * tile_tokens >= federation::eval_capacity(config.encryption)) return {};
  return {fmt::format("encryption.eval_tiles={}", tiles)};
}

std::optional<Notice> step_padding_warning(const federation::FederationConfig& config,
                                           const std::vector<federation::DataUnit>& units) {
  const UnitExtent most = largest_extent(units);
  std::uint64_t bound = 0;
  std::string settings;
  if (federation::Parts{config}.last_stage().skips_inputs) {
    bound = close_bound(most.step_tokens);
    settings = fmt::format("training.max_patient_answer_tokens = {}", bound);
  } else {
    // An input is cut so that the longest allowed answer still fits behind it.
    const std::uint64_t sequence =
        std::min<std::uint64_t>(close_bound(most.sequence_tokens + config.task.max_answer_tokens),
                                config.training.max_note_tokens);
    bound = std::max(sequence, close_bound(most.step_tokens));
    settings = fmt::format("training.max_note_tokens = {} and training.max_patient_tokens = {}",
                           sequence, bound);
  }
  const double gain =
      static_cast<double>(config.training.patient_step_tokens()) / static_cast<double>(bound);
  if (gain < 2) return {};
  return Notice::warning(
      "steps_padded",
      fmt::format("every step is padded to {} tokens a patient for the blind server; the public "
                  "bound {} would hold these notes, and cut the traffic of the steps up to "
                  "{:.1f}-fold",
                  config.training.patient_step_tokens(), settings, gain));
}

}  // namespace hippocrypt::app
