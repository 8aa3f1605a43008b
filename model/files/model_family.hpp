#pragma once
// The architectures that files name, and what a model of each has that its file does not say.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "model/core/config.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

enum class ModelFamily : std::uint8_t { llama, qwen2, qwen3, gemma3, gaussian_llama };

/// llama.cpp's name: "llama", "qwen2", "qwen3", "gemma3". Only this program knows "gaussian_llama".
const char* to_string(ModelFamily family);

/// The family that has the parts of this model. Mistral's models are llama.
ModelFamily family_of(const ModelConfig& config);

/// Sets the norms and the activation, which follow from the family alone. Biases do not.
void set_family_parts(ModelFamily family, ModelLiteral& literal);

/// What a model of this width multiplies its embeddings with.
double embedding_scale_of(ModelFamily family, std::size_t hidden);

/// Whether the blocks of such a model have this norm. Biases are none.
bool has_norm(const ModelLiteral& literal, BlockVector norm);

/// For SlidingWindow::blocks: every `period`th block sees everything.
std::vector<bool> all_but_every(std::size_t period, std::size_t blocks);

/// The sentence for a model that needs what we lack, with a phrase for each such thing.
Error unsupported_model(const std::string& source, const std::vector<std::string>& reasons);

}  // namespace hippocrypt::model
