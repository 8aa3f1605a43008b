#pragma once
// Random adapters with heads for the tiny encoders of each family.

#include "base/random.hpp"
#include "model/lora/lora_adapter.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::model {

inline std::vector<std::string> tiny_encoder_folders() {
  std::vector<std::string> folders{in_source("data/encoder")};
  for (const std::string family : {"distilbert", "xlm-roberta", "modernbert"})
    folders.push_back(in_source("tests/terminal/encoders/") + family + "-labels");
  return folders;
}

inline LoraAdapter random_head_adapter(const ModelConfig& config, const LoraLiteral& literal) {
  LoraAdapter adapter{config, LoraConfig::create(literal, config).value()};
  std::vector<float> values(trainable_count(config, adapter.config(), Trainable::both));
  SeededSequence random{1, "head adapter"};
  for (float& value : values) value = static_cast<float>(0.05 * random.normal());
  scatter<float>(values, Trainable::both, adapter);
  for (float& value : adapter.head().values()) value *= 10;
  return adapter;
}

/// Covers each kind of head, inner and last layers, and no, some and all of LoRA's matrices.
inline std::vector<LoraAdapter> sample_head_adapters(const ModelConfig& config) {
  using enum HeadShape::Kind;
  const std::vector<std::string> of_words{"O", "B-drug", "I-drug"}, labels{"mild", "\"ö\"", "3"};
  const std::vector<LoraTarget> all = all_lora_targets(config->modules());
  const std::size_t last = config->blocks, deepest = deepest_head_layer(config, several_labels);
  return {random_head_adapter(config, {2, 4, {}, 0, {1, tags, of_words}}),
          random_head_adapter(config, {2, 4, all, 0, {last - 1, tags, of_words}}),
          random_head_adapter(config, {2, 4, {all.back()}, 1, {last, tags, of_words}}),
          random_head_adapter(config, {2, 4, {}, 0, {1, one_label, labels}}),
          random_head_adapter(config, {2, 4, all, 0, {deepest, several_labels, labels}})};
}

}  // namespace hippocrypt::model
