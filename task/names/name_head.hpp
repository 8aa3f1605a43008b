#pragma once
// The part of a head that reads names and selected words. Its logits add to those of the linear
// part. No function here mixes two units, or fails because of a value.

#include <functional>

#include "task/heads/head.hpp"
#include "task/names/name_matches.hpp"

namespace hippocrypt::task {

struct MatchedText;

struct SparseGradient {
  std::vector<std::uint32_t> places = {};  ///< ascending
  std::vector<float> values = {};
};

/// Any number of threads may use it.
class NameHead {
 public:
  /// The values are those of task/config/name_layout.hpp.
  NameHead(const TaskConfig& task, std::span<const float> values);

  void add_logits(const NameMatches& matches, std::span<float> logits) const;
  /// Passes over rows without matches.
  void add_logits(const HeadRows& rows, MatrixView logits) const;

  /// Appends the scaled gradient of the rows, whose places begin at `first`.
  void add_gradient(const HeadRows& rows, ConstMatrixView errors, std::size_t first,
                    SparseGradient& gradient) const;

  /// Returns the rows' part of the table (buckets of the slice, labels): for each row, its words
  /// times its labels, with the given length.
  SparseGradient word_table(const HeadRows& rows, std::size_t slice, float length) const;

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

  float word_value(const NameMatches& matches) const;
  void add_inputs(const NameMatches& matches, std::size_t row, std::vector<Input>& inputs) const;
  void add_input(std::size_t index, float value, std::span<float> logits) const;
  static void add_products(std::vector<Input> inputs, ConstMatrixView factors, std::size_t first,
                           SparseGradient& gradient);

  NameLayout layout_;
  std::vector<float> weights_;
  std::vector<std::uint16_t> slot_of_bucket_;
};

}  // namespace hippocrypt::task
