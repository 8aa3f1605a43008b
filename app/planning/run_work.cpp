#include "app/planning/run_work.hpp"

#include <algorithm>

#include "federation/client/backend/hidden_states.hpp"
#include "federation/client/data/window_draw.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::app {

void EpochTokens::add(std::span<const federation::DataUnit> units, double weight) {
  for (const federation::DataUnit& unit : units) {
    const federation::DataUnit drawn = draw_windows(unit, 0, 0);
    for (const federation::TokenSequence& sequence : drawn.sequences) {
      const std::size_t answer =
          std::min(sequence.size(), sequence.predicted() + usual_invocation_tokens);
      sequences += weight;
      all += weight * static_cast<double>(sequence.size());
      of_answers += weight * static_cast<double>(answer);
    }
  }
}

RunWork work_of_run(const federation::FederationConfig& config, const model::ModelConfig& shape,
                    const EpochTokens& tokens) {
  const std::size_t blocks = shape->blocks, remote = config.encryption.blocks_at_server(blocks);
  const double a_layer =
      static_cast<double>(model::parameter_counts(shape).frozen) / static_cast<double>(blocks);
  const auto add_pass = [&](Multiplications& to, std::size_t first, std::size_t end, double count) {
    const std::size_t split = std::clamp(remote, first, end);
    to.at_server += count * a_layer * static_cast<double>(split - first);
    to.local += count * a_layer * static_cast<double>(end - split);
  };
  const std::size_t skipped = skipped_blocks(config, shape);
  const bool is_activated = config.adapter.is_activated();
  const auto steps = static_cast<double>(config.lora_steps());
  const double epochs = steps * config.privacy.sampling_rate;
  const bool is_padded = steps_ask_server(config, shape);
  const double padded = steps * static_cast<double>(step_tokens(config));
  const double in_steps =
      is_padded ? padded : epochs * (is_activated ? tokens.of_answers : tokens.all);
  RunWork work{.step_count = config.lora_steps()};
  add_pass(work.preparation, 0, is_activated ? blocks : skipped, tokens.all);
  add_pass(work.steps, skipped, blocks, in_steps);
  add_pass(work.steps, config.adapter.first_block(blocks), blocks, in_steps);
  work.steps.local += 2 * static_cast<double>(shape->vocab * shape->hidden) *
                      (is_padded ? padded : epochs * tokens.of_answers);
  return work;
}

}  // namespace hippocrypt::app
