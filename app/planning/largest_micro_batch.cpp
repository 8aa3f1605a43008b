#include "app/planning/largest_micro_batch.hpp"

#include <algorithm>
#include "base/parallel.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/client/training/micro_batch_size.hpp"

namespace hippocrypt::app {
namespace {

/// Of the largest pass that any hospital makes. Without a server a pass is as large as its lot.
std::size_t pass_tokens(const federation::FederationConfig& config,
                        const federation::LocalPlan& plan) {
  const auto& encryption = config.encryption;
  const std::size_t room = federation::step_room(config.training, encryption).pass_tokens;
  if (encryption.uses_server()) return room;
  // A lot that is half as large again as the mean one hardly ever comes.
  const double lot =
      1.5 * config.privacy.sampling_rate * static_cast<double>(plan.data.training_tokens()) +
      config.training.patient_step_tokens();
  return std::min(room, static_cast<std::size_t>(lot));
}

}  // namespace

std::size_t largest_micro_batch(const federation::FederationConfig& config,
                                const model::ModelConfig& shape,
                                const federation::LocalPlan& plan) {
  const std::size_t bound = pass_tokens(config, plan);
  const bool is_kept = skipped_blocks(config, shape) > 0 || config.adapter.is_activated();
  if (!is_kept || steps_ask_server(config, shape) || config.privacy.constant_time) return bound;
  // Local steps on kept hidden states take one fixed draw of each patient, without padding.
  std::size_t most = micro_batch_tokens(config, shape, machine_threads());
  for (const federation::DataUnit& unit : plan.data.train)
    most = std::max(most, unit.most_step_tokens());
  return std::min(most, bound);
}

}  // namespace hippocrypt::app
