#include "federation/common/parts/parts.hpp"

namespace hippocrypt::federation {

Parts::Parts(const FederationConfig& config) : config_{&config} {
  if (config.has_head() && config.task.matches_names()) parts_.push_back(name_part(config));
  if (config.has_head()) parts_.push_back(head_part(config));
  if (config.trains_output()) parts_.push_back(output_part(config));
  if (config.adapter.sentence_selector) parts_.push_back(selector_part(config));
  parts_.push_back(lora_part(config));
}

std::vector<Stage> Parts::stages() const {
  std::vector<Stage> stages;
  for (const auto& part : parts_) {
    if (auto stage = part->stage()) stages.push_back(std::move(*stage));
  }
  return stages;
}

std::optional<Stage> Parts::model_stage() const {
  Stage last = last_stage();
  if (!last.passes_model()) return {};
  return last;
}

std::uint64_t Parts::stored_bytes(std::uint64_t rows, const model::ModelConfig& shape) const {
  const auto stored = stored_rows();
  return stored ? stored->file_bytes(rows, shape) : 0;
}

std::size_t Parts::adapted_layers(std::size_t model_blocks) const {
  const std::size_t layers = config_->layers_used(model_blocks);
  return model_stage() ? layers - config_->adapter.first_block(layers) : 0;
}

bool Parts::passes_notes_ahead() const {
  const auto needs_pass = [](const Stage& stage) {
    return stage.rows ? stage.steps > 0 : stage.skips_inputs;
  };
  return config_->training.hidden_states == StateKeeping::keep ||
         std::ranges::any_of(stages(), needs_pass);
}

Readout Parts::readout() const {
  Readout readout;
  for (const auto& part : parts_) part->change_readout(readout);
  return readout;
}

}  // namespace hippocrypt::federation
