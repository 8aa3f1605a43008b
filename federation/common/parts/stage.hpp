#pragma once
// Describes the steps that one trainable part leads, and the tokens and bytes that they need.
// Everything is derived from public settings.

#include <cstdint>
#include <optional>
#include <string>

#include "model/core/config.hpp"

namespace hippocrypt::federation {

/// Describes the rows that a hospital computes with one pass of its notes through the model, and
/// from which a stage then takes all its steps.
struct StoredRows {
  const char* name = "";     ///< "features" or "hidden states"
  std::string description;   ///< It also says which layer they come from, if not the last.
  bool needs_model = true;   ///< Name features alone are computed without it.
  bool may_be_lazy = false;  ///< A unit's rows may be computed when it is first sampled.
  /// A unit keeps so many tokens unless it is padded. With 0, it keeps training.max_patient_tokens.
  std::size_t unit_tokens = 0;
  /// So many micro-batches of public text pass the model before the notes.
  std::size_t public_passes = 0;
  bool passes_prefix = false;         ///< The task's examples pass the model once, too.
  std::size_t further_values = 0;     ///< So many 16-bit values follow a row's hidden state.
  bool has_public_whitening = false;  ///< The file holds that matrix and its inverse.

  std::uint64_t bytes(std::uint64_t rows, const model::ModelConfig& shape) const {
    return rows * (shape->hidden + further_values) * sizeof(std::uint16_t);
  }
  /// Returns about the size of their file.
  std::uint64_t file_bytes(std::uint64_t rows, const model::ModelConfig& shape) const {
    const std::size_t order = shape->hidden + 1;
    return bytes(rows, shape) + (has_public_whitening ? 2 * sizeof(float) * order * order : 0);
  }
};

/// A run is one stage or two: steps on stored rows come first, and steps through the model follow.
struct Stage {
  const char* name = "";          ///< such as "head"
  const char* with_article = "";  ///< such as "a head"
  std::uint64_t steps = 0;
  const char* rate_key = "";  ///< This setting gives its learning rate.
  double learning_rate = 0;
  /// Without them, every step takes its batch forwards and backwards through the model.
  std::optional<StoredRows> rows = {};
  /// Its steps compute only answers, and each input passes the adapted layers once.
  bool skips_inputs = false;
  /// This setting bounds the tokens that a patient takes of a step's capacity.
  const char* step_tokens_key = "max_patient_tokens";
  /// So many first steps release counts of tokens, and then second moments. The ledger names both.
  std::uint64_t token_count_steps = 0, second_moment_steps = 0;

  bool passes_model() const { return !rows; }
};

}  // namespace hippocrypt::federation
