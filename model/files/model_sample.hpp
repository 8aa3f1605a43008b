#pragma once
// A fingerprint that recognises a model in any format and precision. A hash of the weights cannot:
// it differs for a quantised copy, needs all of them, and takes as long as reading them.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace hippocrypt::model {

/// Holds as much as the model's files offer. A hospital's part has no frozen matrices, and an
/// aggregator may have only config.json.
struct ModelSample {
  struct Values {
    std::vector<std::uint16_t> bfloat16;
    bool is_quantised = false;
  };

  /// SHA-256 of the tokens that end in ASCII letters, which all formats spell alike; may be empty.
  std::string vocabulary = {};
  /// The first values of "embedding" (its middle row), "norm" (the final one) and the last layer's
  /// matrices ("q_proj", ...), which every merged adapter changes.
  std::map<std::string, Values> weights = {};
  /// What else decides an encoder's tokens, by the names in tokenizer_config.json.
  std::map<std::string, bool> tokenizer_options = {};

  bool is_of_whole_model() const {
    return weights.size() > weights.count("embedding") + weights.count("norm");
  }
};

/// A large vocabulary takes a moment to read; the weights take none.
enum class Sampled : std::uint8_t { weights, all };

/// Samples the model that `spec` names. What cannot be read is left out.
ModelSample sample_model(const std::string& spec, Sampled what = Sampled::all);

/// Returns a short text such as "uncased-1f0c93aa" for the vocabulary and the tokenizer's options;
/// it is empty if the vocabulary is unknown.
std::string tokenizer_digest(const ModelSample& sample);

/// Returns what differs: "weights", "tokenizer" or "weights and tokenizer". The result is empty if
/// all that both have agrees, up to the rounding of their data types.
std::string sample_difference(const ModelSample& first, const ModelSample& second);

}  // namespace hippocrypt::model
