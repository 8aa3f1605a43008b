#include "task/heads/head_rows.hpp"

#include <cmath>
#include <numeric>

namespace hippocrypt::task {
namespace {

constexpr double window_norm_epsilon = 1e-12;

struct WindowFeature {
  std::vector<double> values;
  double deviation = 1;  ///< by which they were divided
};

double mean_of_states(std::span<const float> values) {
  return std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
}

WindowFeature window_feature(ConstMatrixView states) {
  std::vector<double> values(states.rows());
  for (std::size_t h = 0; h < values.size(); ++h) values[h] = mean_of_states(states.row(h));
  const auto width = static_cast<double>(values.size());
  const double mean = std::accumulate(values.begin(), values.end(), 0.0) / width;
  for (double& value : values) value -= mean;
  const double squares = std::inner_product(values.begin(), values.end(), values.begin(), 0.0);
  const double deviation = std::sqrt(squares / width + window_norm_epsilon);
  for (double& value : values) value /= deviation;
  return {std::move(values), deviation};
}

void window_backward(ConstMatrixView states, std::span<const float> gradient,
                     std::size_t document_tokens, MatrixView state_gradient) {
  const WindowFeature feature = window_feature(states);
  const double mean = mean_of_states(gradient);
  const double along =
      std::inner_product(feature.values.begin(), feature.values.end(), gradient.begin(), 0.0) /
      static_cast<double>(gradient.size());
  const double divisor = feature.deviation * static_cast<double>(document_tokens);
  for (std::size_t h = 0; h < gradient.size(); ++h) {
    const double own = static_cast<double>(gradient[h]) - mean - along * feature.values[h];
    for (float& value : state_gradient.row(h)) value += static_cast<float>(own / divisor);
  }
}

void words_backward(std::span<const TokenRange> words, ConstMatrixView gradient,
                    MatrixView state_gradient) {
  for (std::size_t h = 0; h < state_gradient.rows(); ++h) {
    for (std::size_t w = 0; w < words.size(); ++w) {
      const float share = gradient(w, h) / static_cast<float>(words[w].count);
      for (float& value : state_gradient.row(h).subspan(words[w].begin, words[w].count))
        value += share;
    }
  }
}

bool begins_document(std::span<const TokenSequence> sequences, std::size_t at) {
  return at == 0 || sequences[at].document != sequences[at - 1].document;
}

std::size_t tokens_of_first_document(std::span<const TokenSequence> sequences) {
  std::size_t tokens = sequences.front().size();
  for (std::size_t s = 1; s < sequences.size() && !begins_document(sequences, s); ++s)
    tokens += sequences[s].size();
  return tokens;
}

}  // namespace

void RowPooler::add(const TokenSequence& sequence, ConstMatrixView states) {
  HIPPOCRYPT_CHECK(states.rows() == hidden_ && states.cols() == sequence.size());
  const std::size_t rows = layout_.has_tags() ? sequence.rows.size() : 1;
  if (layout_.has_tags() || features_.empty() || sequence.document != document_) {
    features_.resize(features_.size() + rows * hidden_);
    targets_.insert(targets_.end(), sequence.row_targets.begin(), sequence.row_targets.end());
    document_ = sequence.document;
    document_tokens_ = 0;
  }
  const std::span<float> own = std::span{features_}.last(rows * hidden_);
  if (layout_.has_tags()) {
    for (std::size_t w = 0; w < rows; ++w) {
      const ConstMatrixView word = states.columns(sequence.rows[w].begin, sequence.rows[w].count);
      for (std::size_t h = 0; h < hidden_; ++h)
        own[w * hidden_ + h] = static_cast<float>(mean_of_states(word.row(h)));
    }
    return;
  }
  document_tokens_ += sequence.size();
  const float share = static_cast<float>(sequence.size()) / static_cast<float>(document_tokens_);
  const WindowFeature feature = window_feature(states);
  for (std::size_t h = 0; h < hidden_; ++h)
    own[h] += share * (static_cast<float>(feature.values[h]) - own[h]);
}

HeadRows RowPooler::take() {
  HeadRows rows{Matrix::for_overwrite(features_.size() / hidden_, hidden_),
                std::exchange(targets_, {})};
  std::ranges::copy(features_, rows.features.data());
  features_.clear();
  return rows;
}

std::size_t head_row_count(HeadLayout layout, std::span<const TokenSequence> sequences) {
  std::size_t rows = 0;
  for (std::size_t s = 0; s < sequences.size(); ++s)
    rows += layout.has_tags() ? sequences[s].rows.size() : (begins_document(sequences, s) ? 1 : 0);
  return rows;
}

HeadRows pool_rows(HeadLayout layout, std::span<const TokenSequence> sequences,
                   ConstMatrixView states) {
  RowPooler pooler{layout, states.rows()};
  std::size_t column = 0;
  for (const TokenSequence& sequence : sequences) {
    pooler.add(sequence, states.columns(column, sequence.size()));
    column += sequence.size();
  }
  return pooler.take();
}

void pool_rows_backward(HeadLayout layout, std::span<const TokenSequence> sequences,
                        ConstMatrixView states, ConstMatrixView row_gradient,
                        MatrixView state_gradient) {
  HIPPOCRYPT_CHECK(row_gradient.rows() == head_row_count(layout, sequences));
  HIPPOCRYPT_CHECK(row_gradient.cols() == states.rows() && state_gradient.rows() == states.rows());
  std::size_t column = 0, rows = 0, document_tokens = 0;
  for (std::size_t s = 0; s < sequences.size(); column += sequences[s++].size()) {
    const TokenSequence& sequence = sequences[s];
    const MatrixView own = state_gradient.columns(column, sequence.size());
    if (layout.has_tags()) {
      words_backward(sequence.rows, row_gradient.row_block(rows, sequence.rows.size()), own);
      rows += sequence.rows.size();
      continue;
    }
    if (begins_document(sequences, s)) {
      document_tokens = tokens_of_first_document(sequences.subspan(s));
      ++rows;
    }
    window_backward(states.columns(column, sequence.size()), row_gradient.row(rows - 1),
                    document_tokens, own);
  }
}

}  // namespace hippocrypt::task
