#include "federation/client/inputs/computed_input.hpp"

#include <algorithm>

#include "base/matrix_copy.hpp"
#include "federation/client/training/local_model.hpp"

namespace hippocrypt::federation {

void take_as_input(TokenSequence& sequence, std::size_t tokens) {
  HIPPOCRYPT_CHECK(tokens < sequence.size());
  sequence.input_tokens = tokens;
  std::fill_n(sequence.learned.begin(), tokens + 1, false);
}

Result<std::vector<ComputedInput>> compute_inputs(const LocalModel& local,
                                                  const HiddenStates::Sequences& sequences) {
  const std::size_t first_adapted = local.adapter.first_block();
  model::Batch batch;
  batch.prefix = local.prefix;
  HiddenStates::Sequences of_patients;
  std::vector<std::size_t> lengths;
  for (const TokenSequence* sequence : sequences) {
    std::vector<std::uint32_t> tokens = sequence->tokens;
    // An answer is needed only below the adapter. A blind server's micro-batch must stay full.
    if (first_adapted == 0 && !local.asks_server)
      tokens.resize(std::max<std::size_t>(sequence->input_tokens, 1));
    model::append_sequence(batch, tokens, 0);
    lengths.push_back(tokens.size());
    if (!is_dummy(*sequence)) of_patients.push_back(sequence);
  }
  if (local.inputs) HIPPOCRYPT_TRY_VOID(local.inputs(batch, of_patients));
  if (local.asks_server) local.backend.set_units(lengths);
  std::vector<ComputedInput> computed(sequences.size());
  const auto keep = [&](std::size_t block, ConstMatrixView states, ConstMatrixView layer) {
    for (std::size_t i = 0; block >= first_adapted && i < sequences.size(); ++i) {
      const std::size_t begin = batch.sequences[i].begin, input = sequences[i]->input_tokens;
      computed[i].layers.emplace_back(layer.columns(begin, input));
      if (block == first_adapted && block > 0)
        computed[i].answer_states =
            dense_copy(states.columns(begin + input, sequences[i]->adapted_tokens()));
    }
  };
  HIPPOCRYPT_TRY_VOID(local.transformer.keys_and_values(batch, nullptr, local.shape->blocks, keep));
  return computed;
}

}  // namespace hippocrypt::federation
