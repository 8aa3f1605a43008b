#include "federation/client/training/copied_tokens.hpp"

#include <algorithm>

namespace hippocrypt::federation {
namespace {

constexpr std::size_t least_copied_run = 3;
constexpr double tokens_of_whole_phrase = 6;

/// Returns where `length` tokens in a row begin that are all learned, or all not learned.
std::vector<std::size_t> run_beginnings(const task::TokenSequence& sequence, std::size_t length,
                                        bool is_learned) {
  std::vector<std::size_t> beginnings;
  std::size_t run = 0;
  for (std::size_t t = 0; t < sequence.size(); ++t) {
    run = sequence.learned[t] == is_learned ? run + 1 : 0;
    if (run >= length) beginnings.push_back(t + 1 - length);
  }
  return beginnings;
}

}  // namespace

std::vector<bool> copied_tokens(const task::TokenSequence& sequence) {
  const std::vector<std::size_t> of_input = run_beginnings(sequence, least_copied_run, false);
  std::vector<bool> copied(sequence.size());
  // A further learned token must follow, so that the run does not end its answer.
  for (const std::size_t first : run_beginnings(sequence, least_copied_run + 1, true)) {
    // No comparison is skipped, so the time depends only on the lengths.
    bool is_found = false;
    for (const std::size_t other : of_input) {
      std::uint32_t difference = 0;
      for (std::size_t i = 0; i < least_copied_run; ++i)
        difference |= sequence.tokens[first + i] ^ sequence.tokens[other + i];
      is_found |= difference == 0;
    }
    for (std::size_t t = first; t < first + least_copied_run; ++t)
      copied[t] = copied[t] || is_found;
  }
  return copied;
}

void weigh_copied_tokens(const task::TokenSequence& sequence, double copy_weight,
                         std::span<float> loss_weights) {
  HIPPOCRYPT_CHECK(loss_weights.size() <= sequence.size());
  const std::vector<bool> copied = copied_tokens(sequence);
  const std::size_t skipped = sequence.size() - loss_weights.size();
  double before = 0, after = 0;
  for (std::size_t i = 0; i + 1 < loss_weights.size(); ++i) {
    const std::size_t predicted = skipped + i + 1;
    const bool begins_answer = !sequence.learned[predicted - 1];
    before += static_cast<double>(loss_weights[i]);
    if (copied[predicted] || begins_answer) loss_weights[i] *= static_cast<float>(copy_weight);
    after += static_cast<double>(loss_weights[i]);
  }
  if (after == 0) return;
  for (float& weight : loss_weights) weight *= static_cast<float>(before / after);
}

double copied_share(std::span<const task::TokenSequence> sequences) {
  double count = 0;
  for (const task::TokenSequence& sequence : sequences)
    count += static_cast<double>(std::ranges::count(copied_tokens(sequence), true));
  return std::min(count / tokens_of_whole_phrase, 1.0);
}

}  // namespace hippocrypt::federation
