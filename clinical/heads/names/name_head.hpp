#pragma once
// The head that adds the logits of names and selected words to those of a case head.

#include <functional>

#include "clinical/heads/case_head.hpp"
#include "clinical/heads/names/name_matches.hpp"

namespace hippocrypt::task {

struct MatchedText;

/// In a field with several values, training counts a missed value so many times, which raises the
/// odds of every value by about this factor.
inline constexpr float positive_name_weight = 3;

class NameHead final : public CaseHead {
 public:
  /// The values are those of task/config/name_layout.hpp.
  NameHead(const TaskConfig& task, std::span<const float> values);

  bool reads_states() const override { return reads_states_; }
  /// These four pass over rows without matches.
  Matrix logits(ConstMatrixView weights, const HeadRows& raw) const override {
    return with_names(raw, CaseHead::logits(weights, raw));
  }
  Matrix whitened_logits(ConstMatrixView transposed, const HeadRows& whitened) const override {
    return with_names(whitened, CaseHead::whitened_logits(transposed, whitened));
  }
  void extend_gradient(const HeadRows& rows, ConstMatrixView errors,
                       HeadGradient& gradient) const override;
  HeadGradient word_table(const HeadRows& rows, std::size_t slice, float length) const override;

  void add_logits(const NameMatches& matches, std::span<float> logits) const;
  /// Calls `take` with each sentence of a note, and with what it alone would add to the logits of
  /// its case.
  void score_sentences(
      const MatchedText& note, const NameMatches& of_case,
      const std::function<void(std::string_view, std::span<const float>)>& take) const;

 private:
  struct Input {
    std::size_t index = 0, row = 0;
    float value = 0;
  };
  static constexpr std::uint16_t no_slot = UINT16_MAX;

  Matrix with_names(const HeadRows& rows, Matrix logits) const;
  float feature_at(const NameMatches& matches, std::size_t label, std::size_t feature) const {
    return NameMatches::unit *
           static_cast<float>(matches.features[label * names_.features + feature]);
  }
  float word_value(const NameMatches& matches) const;
  void add_inputs(const NameMatches& matches, std::size_t row, std::vector<Input>& inputs) const;
  void add_input(std::size_t index, float value, std::span<float> logits) const;
  static void add_products(std::vector<Input> inputs, ConstMatrixView factors, std::size_t first,
                           HeadGradient& gradient);

  NameLayout names_;
  bool reads_states_;
  std::span<const float> weights_;
  std::vector<std::uint16_t> slot_of_bucket_;
};

}  // namespace hippocrypt::task
