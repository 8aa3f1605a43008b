#include "model/transformer/answer_states.hpp"

#include <algorithm>
#include <limits>

#include "base/parallel.hpp"
#include "model/core/gather_columns.hpp"
#include "model/core/transpose.hpp"
#include "model/transformer/chunked_head.hpp"
#include "model/transformer/chunked_softmax.hpp"
#include "model/transformer/external_engine.hpp"
#include "model/transformer/sequence_groups.hpp"

namespace hippocrypt::model {
namespace {

/// The logits of so many tokens and one chunk of the vocabulary stay in a core's cache.
constexpr std::size_t summarized_at_once = 96;

/// Keeps the largest logits of each column in its summary, in descending order.
class LikeliestTokens {
 public:
  explicit LikeliestTokens(MatrixView summaries)
      : summaries_{summaries}, smallest_(summaries.rows(), std::numeric_limits<float>::lowest()) {
    for (std::size_t c = 0; c < summaries.rows(); ++c)
      std::ranges::fill(summaries.row(c).subspan(PredictionSummary::logits), smallest_[c]);
  }

  /// Takes one token's logit in each column.
  void offer(std::size_t token, std::span<const float> logits) {
    unsigned larger = 0;
    for (std::size_t c = 0; c < logits.size(); ++c) larger += logits[c] > smallest_[c] ? 1U : 0U;
    for (std::size_t c = 0; larger > 0; ++c) {
      if (!(logits[c] > smallest_[c])) continue;
      insert(c, static_cast<float>(token), logits[c]);
      --larger;
    }
  }

 private:
  void insert(std::size_t column, float token, float logit) {
    const std::span<float> tokens = summaries_.row(column).subspan(PredictionSummary::tokens);
    const std::span<float> logits = summaries_.row(column).subspan(PredictionSummary::logits);
    std::size_t place = PredictionSummary::likeliest - 1;
    for (; place > 0 && logits[place - 1] < logit; --place) {
      logits[place] = logits[place - 1];
      tokens[place] = tokens[place - 1];
    }
    logits[place] = logit;
    tokens[place] = token;
    smallest_[column] = logits.back();
  }

  MatrixView summaries_;
  std::vector<float> smallest_;
};

/// Writes a summary for each column of the hidden states `x`.
void summarize_predictions(const ChunkedHead<float>& head, const Matrix& x,
                           std::span<const std::uint32_t> targets, MatrixView summaries) {
  const std::size_t vocab = head.table().rows(), chunk_rows = head.chunk_rows();
  Matrix memory = Matrix::for_overwrite(chunk_rows, x.cols());
  ChunkedSoftmaxT<float> softmax{(vocab + chunk_rows - 1) / chunk_rows, x.cols()};
  LikeliestTokens likeliest{summaries};
  for (std::size_t first = 0; first < vocab; first += chunk_rows) {
    const MatrixView logits = memory.view().row_block(0, std::min(chunk_rows, vocab - first));
    head.multiply(Transpose::no, first, x, logits);
    for (std::size_t r = 0; r < logits.rows(); ++r) likeliest.offer(first + r, logits.row(r));
    for (std::size_t c = 0; c < x.cols(); ++c) {
      if (targets[c] >= first && targets[c] < first + logits.rows())
        summaries(c, PredictionSummary::target_logit) = logits(targets[c] - first, c);
    }
    softmax.exponentiate(first / chunk_rows, logits);
  }
  std::vector<float> log_sums(x.cols());
  softmax.join(log_sums);
  for (std::size_t c = 0; c < x.cols(); ++c) summaries(c, PredictionSummary::log_sum) = log_sums[c];
}

/// Returns the tokens whose loss has a weight, and then any others that the head must take.
std::vector<std::size_t> summarized_columns(const Batch& batch) {
  std::vector<std::size_t> weighted, others;
  for (std::size_t t = 0; t < batch.loss_weight.size(); ++t)
    (batch.loss_weight[t] != 0 ? weighted : others).push_back(t);
  if (batch.head_takes_all) weighted.insert(weighted.end(), others.begin(), others.end());
  return weighted;
}

std::size_t weighted_count(std::span<const float> weights) {
  return weights.size() - static_cast<std::size_t>(std::ranges::count(weights, 0.0F));
}

Result<Matrix> states_from_engine(DecodingEngine& engine, const Batch& batch,
                                  const LoraAdapter& adapter, std::size_t width) {
  LoraValues values = lora_values(&adapter);
  values.output_tokens = {};
  values.output_rows = {};
  Matrix rows{weighted_count(batch.loss_weight), width};
  std::span<float> rest = rows.values();
  for (const SequenceSpan& span : batch.sequences) {
    const WeightedTokens sequence = weighted_tokens(batch, span);
    const std::size_t size = weighted_count(sequence.weights) * width;
    if (size > 0) HIPPOCRYPT_TRY_VOID(engine.answer_states(values, sequence, rest.first(size)));
    rest = rest.subspan(size);
  }
  return rows;
}

}  // namespace

Result<Matrix> AnswerModel::answer_states(const Batch& batch, const LoraAdapter& adapter) const {
  const std::size_t hidden = config->hidden, width = hidden + PredictionSummary::size;
  if (GradientEngine* engine = oracle.engine())
    return states_from_engine(as_decoding(*engine), batch, adapter, width);
  const Transformer transformer{config, weights, oracle, options};
  const auto forward = [&](const Batch& part) {
    return transformer.hidden(part, &adapter, config->blocks);
  };
  HIPPOCRYPT_TRY(const Matrix states,
                 oracle.is_thread_safe()
                     ? compute_in_groups(batch, hidden, options.threads, forward)
                     : forward(batch));
  const std::vector<std::size_t> columns = summarized_columns(batch);
  const ChunkedHead<float> head{weights.head_table(),
                                {weights.packed_head, options.head == HeadPlace::rounded}};
  Matrix rows{columns.size(), width};
  const auto fill = [&](std::size_t first, std::size_t count) {
    const auto own = std::span{columns}.subspan(first, count);
    const Matrix x = gather_columns<float>(states, own);
    std::vector<std::uint32_t> targets;
    for (const std::size_t column : own) targets.push_back(batch.target(column));
    const MatrixView block = rows.view().row_block(first, count);
    transpose_into<float>(x, block.columns(0, hidden));
    summarize_predictions(head, x, targets, block.columns(hidden, PredictionSummary::size));
  };
  run_ranges(columns.size(), summarized_at_once, options.threads, fill);
  Matrix weighted = Matrix::for_overwrite(weighted_count(batch.loss_weight), width);
  std::ranges::copy(rows.values().first(weighted.size()), weighted.data());
  return weighted;
}

Result<Matrix> AnswerModel::output_matrix_rows(std::span<const std::uint32_t> tokens) const {
  Matrix rows{tokens.size(), config->hidden + 1};
  if (GradientEngine* engine = oracle.engine()) {
    if (!tokens.empty())
      HIPPOCRYPT_TRY_VOID(as_decoding(*engine).output_matrix_rows(tokens, rows.values()));
    return rows;
  }
  for (std::size_t i = 0; i < tokens.size(); ++i)
    std::ranges::copy(weights.head_table().row(tokens[i]), rows.row(i).begin());
  return rows;
}

}  // namespace hippocrypt::model
