#pragma once
// One product of the shipped model on a sentence: gate and up of the last block.

#include <string>

#include "base/bytes.hpp"
#include "model/core/frozen_weights.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::cli::demo {

struct Sample {
  model::QuantizedView weights;
  Matrix input, output;  ///< a column for each token; the output is computed in the clear
  std::uint64_t frozen_weights = 0;  ///< of the whole model
};

/// Errors: those of open_model; invalid_config (a text that is empty or too long).
Result<Sample> sample_of(const std::string& text);

struct BlindProduct {
  Bytes request, answer;
  Matrix output;
  double seconds = 0;  ///< of encryption, product and decryption
};

/// The same product through the encryption, under a fresh key.
Result<BlindProduct> multiply_blindly(const Sample& sample);

}  // namespace hippocrypt::cli::demo
