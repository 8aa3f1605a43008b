#pragma once
// The sequences that go through the model together, and whose they are.

#include <span>
#include <vector>

#include "federation/client/data/hospital_data.hpp"
#include "model/core/batch.hpp"

namespace hippocrypt::federation {

/// Its first `units` members are privacy units. The others are dummies, which get the same work and
/// are then thrown away.
struct MicroBatch {
  model::Batch packed;
  std::vector<std::vector<TokenSequence>> members;
  std::vector<std::vector<model::SequenceSpan>> spans;  ///< They say where each member lies.
  std::vector<std::size_t> begins, lengths;             ///< They count each member's tokens.
  std::size_t units = 0;
  bool skips_inputs = false;  ///< Only the adapted part of each sequence is packed.

  /// Appends a member with `weight` on each learned token.
  void append(std::vector<TokenSequence> sequences, float weight) {
    begins.push_back(tokens());
    std::vector<TokenSequence> answers;
    for (std::size_t i = 0; skips_inputs && i < sequences.size(); ++i)
      answers.push_back(sequences[i].adapted_part());
    spans.push_back(append_sequences(packed, skips_inputs ? answers : sequences, weight));
    lengths.push_back(tokens() - begins.back());
    members.push_back(std::move(sequences));
  }
  std::size_t tokens() const { return packed.tokens.size(); }
  /// Returns a member's part of a view that has a column for each token.
  template <class View>
  View columns_of(std::size_t member, View all) const {
    return all.columns(begins[member], lengths[member]);
  }
  /// Returns the sum of weight times loss over a member's tokens.
  double weighted_loss(std::size_t member, const model::LossReport& report) const {
    double sum = 0;
    for (std::size_t t = begins[member]; t < begins[member] + lengths[member]; ++t)
      sum += static_cast<double>(packed.loss_weight[t]) * static_cast<double>(report.nll[t]);
    return sum;
  }
};

}  // namespace hippocrypt::federation
