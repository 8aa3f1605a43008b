// What decides the tokens of a model's folder, read without building its tokenizer.
#pragma once

#include <filesystem>
#include <span>

#include "model/files/model_sample.hpp"

namespace hippocrypt::model {

/// Fills in the vocabulary and, for an encoder, the tokenizer's options.
void sample_tokenizer(const std::filesystem::path& folder, bool is_encoder, ModelSample& sample);

/// Returns ModelSample::vocabulary for tokens in the order of their IDs.
std::string vocabulary_hash(std::span<const std::string_view> tokens);

}  // namespace hippocrypt::model
