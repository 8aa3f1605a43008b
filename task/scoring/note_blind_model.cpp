#include "task/scoring/note_blind_model.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace hippocrypt::task {
namespace {

constexpr std::size_t longest_context = 3, most_learned_tokens = 200'000;

std::uint64_t extended_hash(std::uint64_t hash, std::uint32_t token) {
  const std::uint64_t mixed = (hash + token + 1) * 0x9E3779B97F4A7C15U;
  return mixed ^ (mixed >> 29U);
}

/// Returns the hashes of what precedes a token, the empty context first. All tokens before the
/// first answer count as the same one.
std::array<std::uint64_t, longest_context + 1> contexts_before(const TokenSequence& sequence,
                                                               std::size_t place) {
  std::array<std::uint64_t, longest_context + 1> hashes{};
  const auto prompt_tokens = static_cast<std::size_t>(std::ranges::find(sequence.learned, true) -
                                                      sequence.learned.begin());
  for (std::size_t back = 1; back <= longest_context; ++back) {
    const bool is_seen = prompt_tokens + back <= place;
    hashes[back] =
        extended_hash(hashes[back - 1], is_seen ? sequence.tokens[place - back] : UINT32_MAX - 1);
  }
  return hashes;
}

}  // namespace

void NoteBlindModel::learn(const TokenSequence& sequence) {
  if (learned_tokens_ >= most_learned_tokens) return;
  for (std::size_t place = 0; place < sequence.size(); ++place) {
    if (!sequence.learned[place]) continue;
    ++learned_tokens_;
    for (const std::uint64_t hash : contexts_before(sequence, place)) {
      Context& context = contexts_[hash];
      ++context.tokens;
      if (++continuations_[extended_hash(hash, sequence.tokens[place])] == 1)
        ++context.distinct_tokens;
    }
  }
}

std::vector<float> NoteBlindModel::losses(const TokenSequence& sequence) const {
  std::vector<float> all;
  for (std::size_t place = 0; place < sequence.size(); ++place) {
    if (!sequence.learned[place]) continue;
    double probability = 1 / static_cast<double>(vocabulary_);
    for (const std::uint64_t hash : contexts_before(sequence, place)) {
      const auto context = contexts_.find(hash);
      if (context == contexts_.end()) break;
      const auto seen = continuations_.find(extended_hash(hash, sequence.tokens[place]));
      const double count = seen == continuations_.end() ? 0 : seen->second;
      const double distinct = context->second.distinct_tokens;
      probability = (count + distinct * probability) / (context->second.tokens + distinct);
    }
    all.push_back(static_cast<float>(-std::log(probability)));
  }
  return all;
}

}  // namespace hippocrypt::task
