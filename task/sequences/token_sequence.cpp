#include "task/sequences/token_sequence.hpp"

#include <algorithm>

namespace hippocrypt::task {

std::size_t TokenSequence::predicted() const {
  if (!rows.empty()) return rows.size();
  return static_cast<std::size_t>(std::count(learned.begin(), learned.end(), true));
}

TokenSequence TokenSequence::adapted_part() const {
  HIPPOCRYPT_CHECK(targets.empty());
  const auto input = static_cast<std::ptrdiff_t>(input_tokens);
  return {{tokens.begin() + input, tokens.end()}, {learned.begin() + input, learned.end()}};
}

std::vector<model::SequenceSpan> append_sequences(model::Batch& batch,
                                                  const std::vector<TokenSequence>& sequences,
                                                  float weight) {
  const std::size_t first = batch.sequences.size();
  for (const auto& sequence : sequences) {
    if (sequence.input_tokens > 0) mark_input(batch, batch.tokens.size(), sequence.input_tokens);
    model::append_sequence(batch, sequence.tokens, sequence.learned, weight);
    if (sequence.targets.empty()) continue;
    HIPPOCRYPT_CHECK(sequence.targets.size() == sequence.size());
    std::vector<std::uint32_t>& targets = batch.targets;
    while (targets.size() < batch.sequences.back().begin)
      targets.push_back(batch.target(targets.size()));
    targets.insert(targets.end(), sequence.targets.begin() + 1, sequence.targets.end());
  }
  return {batch.sequences.begin() + static_cast<std::ptrdiff_t>(first), batch.sequences.end()};
}

std::size_t predicted_tokens(const std::vector<TokenSequence>& sequences) {
  std::size_t count = 0;
  for (const auto& sequence : sequences) count += sequence.predicted();
  return count;
}

}  // namespace hippocrypt::task
