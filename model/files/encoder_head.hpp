#pragma once
// Reads the head of an encoder that was fine-tuned for token or sequence classification.

#include <filesystem>
#include <optional>

#include "model/core/classifier_head.hpp"

namespace hippocrypt::model {

/// Takes a model as its user names it, or a hospital's part. Returns nothing for a decoder, and for
/// an encoder without such a head. Errors: those of locate_model and EncoderTensors; malformed (the
/// labels); unsupported (regression, or further layers such as a CRF).
Result<std::optional<ClassifierHead>> open_classifier_head(const std::string& spec,
                                                           const ModelConfig& config);

/// Copies the head of the encoder in `folder`, if it has one, into a hospital's part. Errors: those
/// of EncoderTensors and write_safetensors.
Status copy_classifier_head(const std::filesystem::path& folder, const std::filesystem::path& part);

}  // namespace hippocrypt::model
