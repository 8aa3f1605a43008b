#include "federation/plan/run_passes.hpp"

#include "federation/client/backend/hidden_states.hpp"
#include "federation/client/backend/scale_calibration.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/common/parts/parts.hpp"

namespace hippocrypt::federation {

RunPasses run_passes(const FederationConfig& config, const model::ModelConfig& shape) {
  const std::size_t first = skipped_blocks(config, shape), end = config.layers_used(shape->blocks);
  const StepRoom room = step_room(config.training, config.encryption);
  RunPasses out;
  out.evaluation = {
      .first = first, .end = end, .tokens = eval_capacity(config.encryption), .holds_notes = true};
  bool starts_on_rows = false;
  for (const Stage& stage : Parts{config}.stages()) {
    if (stage.rows) {
      if (stage.steps == 0) continue;
      starts_on_rows = true;
      out.preparation.push_back(
          {.end = end, .tokens = whitening_tokens(shape), .count = stage.rows->public_passes});
    } else {
      const bool is_exact = config.training.backprop == Backprop::exact;
      out.step = {.first = first,
                  .end = end,
                  .tokens = room.pass_tokens,
                  .with_backward = is_exact,
                  .count = room.passes,
                  .holds_notes = true};
      out.evaluations = starts_on_rows ? 1 : 2;
      if (!stage.skips_inputs) continue;
    }
    out.preparation.push_back({.first = first,
                               .end = end,
                               .tokens = feature_pass_tokens(config),
                               .count = feature_passes(config),
                               .holds_notes = true});
  }
  if (config.encryption.checks_scale()) {
    out.preparation.push_back({.end = end,
                               .tokens = calibration_tokens,
                               .with_backward = out.step.has_value(),
                               .is_padded = false,
                               .has_retries = false});
  }
  return out;
}

std::size_t step_tokens(const FederationConfig& config) {
  const StepRoom room = step_room(config.training, config.encryption);
  return room.passes * room.pass_tokens;
}

}  // namespace hippocrypt::federation
