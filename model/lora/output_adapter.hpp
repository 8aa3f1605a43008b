#pragma once
// An output adapter changes the rows of a decoder's output matrix (lm_head) for some selected
// tokens. It adds row·h to the logit of each, where h is the last hidden state.

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "base/matrix.hpp"

namespace hippocrypt::model {

/// Holds an output adapter as inference and files need it.
struct OutputRows {
  std::vector<std::uint32_t> tokens = {};  ///< They are distinct, and in the vocabulary.
  Matrix rows = {};                        ///< (tokens, hidden)

  bool empty() const { return tokens.empty(); }
};

/// Describes the values that end an adapter's flat form. Each token has a slot, which holds its ID
/// plus 1, or 0 while it is empty. A row for each slot follows. While the output adapter is being
/// trained, the whitening matrix and two tables of noisy sums come after them.
struct OutputLayout {
  /// No patient adds to so many last cells of a table, so they show the size of its noise.
  static constexpr std::size_t blank_cells = 1024;
  /// After the second moments, these cells hold the length of the whitened states as an angle.
  static constexpr std::size_t length_cells = 2;

  std::size_t slots = 0, hidden = 0, vocab = 0;
  bool is_trained = false;

  /// Returns the size of the upper triangle of a (hidden, hidden) matrix.
  std::size_t triangle() const { return hidden * (hidden + 1) / 2; }
  std::size_t count_cells() const { return vocab + blank_cells; }
  std::size_t moment_cells() const { return triangle() + length_cells + blank_cells; }
  /// Returns the size of the rows' gradient, whose last row is that of all other tokens together.
  std::size_t row_gradients() const { return (slots + 1) * hidden; }
  std::size_t size() const {
    return slots * (hidden + 1) +
           (is_trained ? hidden * hidden + count_cells() + moment_cells() : 0);
  }

  // These take the size() values. All but the first two need `is_trained`.
  template <class T>
  std::span<T> slots_in(std::span<T> values) const {
    return values.first(slots);
  }
  template <class T>
  std::span<T> rows_in(std::span<T> values) const {
    return values.subspan(slots, slots * hidden);
  }
  template <class T>
  std::span<T> whitening_in(std::span<T> values) const {
    return values.subspan(slots * (hidden + 1), hidden * hidden);
  }
  template <class T>
  std::span<T> counts_in(std::span<T> values) const {
    return values.last(count_cells() + moment_cells()).first(count_cells());
  }
  template <class T>
  std::span<T> moments_in(std::span<T> values) const {
    return values.last(moment_cells());
  }

  /// Returns the tokens of the first slots, up to the first one that is empty, holds no token of
  /// the vocabulary, or repeats an earlier one. The values may come from an untrusted aggregator.
  std::vector<std::uint32_t> tokens_in(std::span<const float> values) const;
  /// Returns those tokens with their rows.
  OutputRows read(std::span<const float> values) const;
  /// Fills the first slots. There must be enough of them.
  void write(const OutputRows& output, std::span<float> values) const;
  /// Gives values that are all zero the whitening matrix with which training begins.
  void initialize(std::span<float> values) const;
};

/// Adds the change of each selected token's logit to `logits` (vocab, columns), for the hidden
/// states `x` (hidden, columns). No column depends on another.
void add_output_logits(const OutputRows& output, ConstMatrixView x, MatrixView logits);

/// Adds the rows to the output matrix (vocab, hidden).
void merge_output_rows(const OutputRows& output, MatrixView head);

}  // namespace hippocrypt::model
