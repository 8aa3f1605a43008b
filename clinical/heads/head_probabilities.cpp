#include "clinical/heads/head_probabilities.hpp"

#include <algorithm>
#include <cmath>

namespace hippocrypt::task {
namespace {

constexpr double close_logit_margin = 0.2;
/// A longer window has a close call too often, and takes too long to repeat.
constexpr std::size_t most_repeated_tokens = 128;

bool is_close_call(std::span<const double> row, bool multi_label) {
  const double ratio = std::exp(close_logit_margin), best = std::ranges::max(row);
  if (!multi_label)
    return std::ranges::count_if(row, [&](double p) { return p * ratio > best; }) > 1;
  return std::ranges::any_of(row, [&](double p) { return std::min(p, 1 - p) * (1 + ratio) > 1; });
}

bool is_worth_repeating(const model::ClassifierHead& head, const WindowBatch& packed,
                        std::size_t index, const MatrixT<double>& probabilities) {
  if (!head.labels_tokens()) return is_close_call(probabilities.row(index), head.multi_label);
  if (packed.batch.sequences[index].count > most_repeated_tokens) return false;
  const PackedWindow& window = packed.windows[index];
  return std::ranges::any_of(window.words(), [&](const Word& word) {
    return !word.is_blank() && is_close_call(probabilities.row(window.column_of(word)), false);
  });
}

}  // namespace

Result<MatrixT<double>> head_probabilities(TaskModel& model, const WindowBatch& packed) {
  const model::ClassifierHead& head = *model.head();
  HIPPOCRYPT_TRY(Matrix states, model.hidden_states(packed.batch));
  HIPPOCRYPT_TRY(auto probabilities, head.probabilities(states, packed.batch.sequences));
  if (!model.has_finer_weights()) return probabilities;
  model::Batch again;
  std::vector<std::size_t> rows;
  for (std::size_t i = 0; i < packed.windows.size(); ++i) {
    if (!is_worth_repeating(head, packed, i, probabilities)) continue;
    const model::SequenceSpan span = packed.batch.sequences[i];
    const auto tokens = std::span{packed.batch.tokens}.subspan(span.begin, span.count);
    model::append_sequence(again, {tokens.begin(), tokens.end()}, 0.0F);
    if (head.labels_tokens()) {
      for (std::size_t t = 0; t < span.count; ++t) rows.push_back(span.begin + t);
    } else {
      rows.push_back(i);
    }
  }
  if (rows.empty()) return probabilities;
  HIPPOCRYPT_TRY(states, model.finer_hidden_states(again));
  HIPPOCRYPT_TRY(const auto finer, head.probabilities(states, again.sequences));
  for (std::size_t i = 0; i < rows.size(); ++i)
    std::ranges::copy(finer.row(i), probabilities.row(rows[i]).begin());
  return probabilities;
}

}  // namespace hippocrypt::task
