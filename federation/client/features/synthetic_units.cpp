#include "federation/client/features/synthetic_units.hpp"

#include <algorithm>

#include "clinical/heads/head_sequences.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "task/config/annotated.hpp"
#include "task/notes/synth/assertion_notes.hpp"

namespace hippocrypt::federation {
namespace {

/// The notes count as half of a hospital's patients, but as no more than these.
constexpr double synthetic_share = 0.5, most_synthetic_patients = 560;

}  // namespace

Result<std::vector<TokenSequence>> synthetic_units(const FederationConfig& config,
                                                   const TextCodec& codec,
                                                   const model::ModelConfig& shape) {
  std::vector<TokenSequence> units;
  const std::vector<std::string> taught = synthetic_assertions_of(config);
  const std::size_t most = taught.empty() ? 0 : whitening_tokens(shape);
  const auto rules = static_cast<notes::StructureRules>(config.task.structure);
  task::SequenceReport report;
  const task::SequenceBuilder builder{
      codec, false, std::min<std::size_t>(config.training.max_note_tokens, shape->max_context),
      report};
  for (std::size_t index = 0, tokens = 0; index < most; ++index) {
    HIPPOCRYPT_TRY(
        task::Sequences own,
        task::assertion_sequences(notes::assertion_note(index, "finding", rules), taught, builder));
    for (TokenSequence& window : own) {
      tokens += window.size();
      if (tokens > most) return units;
      units.push_back(std::move(window));
    }
  }
  return units;
}

double synthetic_weight(const FederationConfig& config) {
  return std::min(synthetic_share * config.privacy.expected_lot,
                  most_synthetic_patients * config.privacy.sampling_rate);
}

}  // namespace hippocrypt::federation
