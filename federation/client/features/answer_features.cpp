#include "federation/client/features/answer_features.hpp"

#include <cstring>

#include "base/flush_denormals.hpp"
#include "model/files/half.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::size_t summary_bytes = model::PredictionSummary::size * sizeof(float);

std::size_t feature_width(const model::ModelConfig& shape) {
  return shape->hidden + model::PredictionSummary::stored_values;
}

/// Keeps the states in bfloat16, and the summaries as they are.
PackedRows pack_answer_rows(const Matrix& rows, const model::ModelConfig& shape) {
  const std::size_t hidden = shape->hidden, width = feature_width(shape);
  PackedRows packed(rows.rows() * width);
  for (std::size_t r = 0; r < rows.rows(); ++r) {
    std::ranges::transform(rows.row(r).first(hidden), &packed[r * width], model::float_to_bfloat16);
    std::memcpy(&packed[r * width + hidden], &rows(r, hidden), summary_bytes);
  }
  return packed;
}

void unpack_answer_row(const std::uint16_t* packed, std::span<float> row) {
  const std::size_t hidden = row.size() - model::PredictionSummary::size;
  for (std::size_t i = 0; i < hidden; ++i) row[i] = model::bfloat16_to_float(packed[i]);
  std::memcpy(&row[hidden], packed + hidden, summary_bytes);
}

}  // namespace

void mark_answer_rows(TokenSequence& sequence) {
  sequence.rows.clear();
  for (std::uint32_t t = 1; t < sequence.size(); ++t) {
    if (sequence.learned[t]) sequence.rows.push_back({t - 1, 1});
  }
}

std::vector<std::uint32_t> answer_targets(std::span<const TokenSequence> sequences) {
  std::vector<std::uint32_t> targets;
  for (const TokenSequence& sequence : sequences) {
    const auto& predicted = sequence.targets.empty() ? sequence.tokens : sequence.targets;
    for (const task::TokenRange& row : sequence.rows) targets.push_back(predicted[row.begin + 1]);
  }
  return targets;
}

Result<std::unique_ptr<AnswerFeatures>> AnswerFeatures::open(FeatureSource source,
                                                             const Watcher& watcher) {
  const Hash256 origin = feature_origin(source);
  const std::size_t width = feature_width(source.shape);
  std::unique_ptr<AnswerFeatures> store{new AnswerFeatures{std::move(source), origin, width}};
  HIPPOCRYPT_TRY_VOID(store->start("the last hidden states of the answers", watcher));
  store->prefix_.reset();
  return store;
}

model::AnswerModel AnswerFeatures::base_model() const {
  const FeatureSource& from = source();
  return {from.shape,
          from.weights,
          from.oracle.get(),
          {from.threads, nullptr, from.config.encryption.head_place()}};
}

Status AnswerFeatures::compute_prefix() {
  if (prefix_ || source().public_text.empty()) return {};
  const model::AnswerModel base = base_model();
  const model::Transformer transformer{base.config, base.weights, base.oracle, base.options};
  HIPPOCRYPT_TRY(auto computed, transformer.extend_prefix({source().public_text.front().tokens},
                                                          &source().adapter, base.config->blocks));
  prefix_ = std::make_shared<const model::PromptPrefix>(std::move(computed));
  return {};
}

Result<PackedRows> AnswerFeatures::encode(const FeatureWindows& windows, std::size_t capacity) {
  const FloatMode mode = flush_denormals();
  source().oracle.set_capacity(capacity);
  HIPPOCRYPT_TRY_VOID(compute_prefix());
  model::Batch batch;
  batch.prefix = prefix_;
  // The pause between a blind server's micro-batches must not show how long the answers are.
  batch.head_takes_all = source().config.encryption.uses_server();
  std::vector<std::size_t> lengths;
  for (const TokenSequence* window : windows) {
    // Padding for a hospital without notes has no rows.
    task::append_sequences(batch, {*window}, window->rows.empty() ? 0 : 1);
    lengths.push_back(window->size());
  }
  if (windows.empty()) return PackedRows{};
  const model::AnswerModel base = base_model();
  Matrix rows;
  const auto forward = [&]() -> Status {
    base.oracle.set_units(lengths);
    HIPPOCRYPT_TRY(rows, base.answer_states(batch, source().adapter));
    return {};
  };
  HIPPOCRYPT_TRY_VOID(base.oracle.run_whole(forward));
  return pack_answer_rows(rows, source().shape);
}

Result<AnswerRows> AnswerFeatures::rows_of(std::span<const std::size_t> units) const {
  AnswerRows rows;
  for (const std::size_t unit : units)
    std::ranges::copy(answer_targets(windows_of(unit)), std::back_inserter(rows.targets));
  rows.values = Matrix::for_overwrite(rows.targets.size(),
                                      source().shape->hidden + model::PredictionSummary::size);
  const std::size_t width = feature_width(source().shape);
  std::size_t row = 0;
  for (const std::size_t unit : units) {
    HIPPOCRYPT_TRY(const PackedRows packed, stored_rows(unit));
    for (std::size_t at = 0; at < packed.size(); at += width)
      unpack_answer_row(&packed[at], rows.values.row(row++));
  }
  return rows;
}

Result<AnswerRows> AnswerFeatures::heldout_rows() const {
  const std::size_t entry = source().units.size();
  return rows_of({&entry, 1});
}

}  // namespace hippocrypt::federation
