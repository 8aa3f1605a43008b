#pragma once
// What the readers of config.json and of GGUF files derive alike from a family's settings.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "model/core/decoder_family.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// What a model of this width multiplies its embeddings with.
double embedding_scale_of(ModelFamily family, std::size_t hidden);

/// Files give the factor of the attention scores, and a literal has query_scalar.
void set_score_multiplier(double multiplier, ModelLiteral& literal);
double score_multiplier_of(const ModelLiteral& literal);

/// Returns YaRN's attention factor for a context that is stretched by `factor`.
double yarn_attention_factor(double factor, double weight = 1.0);

/// Cuts the context of a model with LongRoPE to the `tokens` for which its first divisors hold.
void limit_to_short_context(std::size_t tokens, ModelLiteral& literal);

/// Whether the blocks of such a model have this norm. Biases are none.
bool has_norm(const ModelLiteral& literal, BlockVector norm);

/// For SlidingWindow::blocks: every `period`th block sees everything.
std::vector<bool> all_but_every(std::size_t period, std::size_t blocks);

/// The sentence for a model that needs what we lack, with a phrase for each such thing.
Error unsupported_model(const std::string& source, const std::vector<std::string>& reasons);

/// Takes a tensor's name from its layer's number on. It is false while the layers are not known.
bool is_past_last_layer(std::string_view name, const ModelLiteral& literal);

}  // namespace hippocrypt::model
