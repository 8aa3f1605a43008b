#pragma once
// The head that adds the logits of names and selected words to those of a case head.

#include <functional>

#include "clinical/heads/case_head.hpp"
#include "task/names/name_matches.hpp"

namespace hippocrypt::task {

struct MatchedText;

/// In a field with several values, training counts a missed value so many times, which raises the
/// odds of every value by about this factor.
inline constexpr float positive_name_weight = 3;

class NameHead final : public CaseHead {
 public:
  /// The values are those of task/config/name_layout.hpp. Only gradients need the learning `rate`.
  NameHead(const TaskConfig& task, std::span<const float> values, double rate = 1);

  bool reads_states() const override { return reads_states_; }
  /// These four pass over rows without matches.
  Matrix logits(ConstMatrixView weights, const HeadRows& raw) const override {
    return with_names(raw, CaseHead::logits(weights, raw));
  }
  Matrix whitened_logits(ConstMatrixView transposed, const HeadRows& whitened) const override {
    return with_names(whitened, CaseHead::whitened_logits(transposed, whitened));
  }
  void extend_gradient(const HeadRows& rows, FactoredGradient& gradient) const override;
  FactoredGradient word_table(const HeadRows& rows, std::size_t round, float length,
                              Matrix& labels) const override;

  void add_logits(const NameMatches& matches, std::span<float> logits) const;
  /// Calls `take` with each sentence of a note, and with what it alone would add to the logits of
  /// its case.
  void score_sentences(
      const MatchedText& note, const NameMatches& of_case,
      const std::function<void(std::string_view, std::span<const float>)>& take) const;

 private:
  static constexpr std::uint16_t no_slot = UINT16_MAX;

  Matrix with_names(const HeadRows& rows, Matrix logits) const;
  float word_value(const NameMatches& matches) const;
  void add_inputs(const NameMatches& matches, std::size_t row,
                  std::vector<SparseInput>& inputs) const;
  void add_input(std::size_t index, float value, std::span<float> logits) const;
  void add_own_gradients(const HeadRows& rows, FactoredGradient& gradient) const;
  void add_neighbour_gradients(const HeadRows& rows, FactoredGradient& gradient) const;
  FactoredGradient word_counts(const HeadRows& rows, std::size_t round, float length) const;

  NameLayout names_;
  NameScales scales_;
  bool reads_states_, counts_words_;
  std::vector<float> weights_, rarity_of_slot_;
  std::vector<std::uint16_t> slot_of_bucket_;
};

}  // namespace hippocrypt::task
