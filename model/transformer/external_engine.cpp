#include "model/transformer/external_engine.hpp"

#include <fmt/format.h>

namespace hippocrypt::model {

DecodingEngine& as_decoding(GradientEngine& engine) {
  auto* const decoding = dynamic_cast<DecodingEngine*>(&engine);
  HIPPOCRYPT_CHECK(decoding != nullptr);
  return *decoding;
}

LoraValues lora_values(const LoraAdapter* adapter, Trainable trainable) {
  if (adapter == nullptr) return {};
  const LoraConfig& config = adapter->config();
  LoraValues values{config.rank(), config.scale(), trains_a(trainable),
                    trains_b(trainable) || trains_core(trainable)};
  values.is_activated = config.is_activated();
  const OutputLayout output = config.output();
  values.output_tokens = output.tokens_in(adapter->output().values());
  values.output_rows =
      output.rows_in(adapter->output().values()).first(values.output_tokens.size() * output.hidden);
  for (std::size_t block = adapter->first_block(); block < adapter->blocks(); ++block) {
    for (std::size_t i = 0; i < config.targets().size(); ++i) {
      const auto& factors = adapter->at(block, i);
      values.matrices.push_back({lora_module_path(config.foreign(), block, config.targets()[i]),
                                 factors.a.values(), factors.b.values()});
    }
  }
  return values;
}

WeightedTokens weighted_tokens(const Batch& batch, const SequenceSpan& span) {
  const auto tokens = std::span{batch.tokens}.subspan(span.begin, span.count);
  HIPPOCRYPT_CHECK(batch.targets.empty(), "a gradient engine predicts only next tokens");
  const auto weights = std::span{batch.loss_weight}.subspan(span.begin, span.count);
  WeightedTokens sequence;
  if (batch.prefix) sequence = {batch.prefix->tokens, std::vector<float>(batch.prefix_tokens())};
  sequence.tokens.insert(sequence.tokens.end(), tokens.begin(), tokens.end());
  sequence.weights.insert(sequence.weights.end(), weights.begin(), weights.end());
  for (std::size_t t = 0; t < span.count && span.begin + t < batch.is_input.size(); ++t) {
    if (batch.is_input[span.begin + t] != 0) sequence.input_tokens = batch.prefix_tokens() + t + 1;
  }
  return sequence;
}

Result<LossReport> engine_losses(GradientEngine& engine, const Batch& batch,
                                 const LoraAdapter* adapter) {
  const LoraValues values = lora_values(adapter);
  LossReport report;
  report.nll.resize(batch.tokens.size());
  for (const SequenceSpan& span : batch.sequences) {
    WeightedTokens sequence = weighted_tokens(batch, span);
    if (!values.is_activated) sequence.input_tokens = 0;
    HIPPOCRYPT_TRY(const auto all, engine.losses(values, sequence));
    if (all.size() != batch.prefix_tokens() + span.count) {
      return Error{Errc::mismatch,
                   fmt::format("the gradient engine returned {} losses for {} tokens; it must "
                               "return one for each",
                               all.size(), batch.prefix_tokens() + span.count)};
    }
    const auto losses = std::span{all}.last(span.count);
    for (std::size_t t = 0; t < span.count; ++t) {
      const auto weight = static_cast<double>(batch.loss_weight[span.begin + t]);
      if (weight == 0) continue;
      report.nll[span.begin + t] = losses[t];
      report.weighted_nll += weight * static_cast<double>(losses[t]);
      report.weight += weight;
      ++report.predicted;
    }
  }
  return report;
}

Result<Matrix> engine_logits(GradientEngine& engine, std::span<const Continuation> next,
                             const LoraAdapter* adapter) {
  HIPPOCRYPT_TRY(const auto columns,
                 as_decoding(engine).advance(lora_values(adapter), next, false));
  Matrix logits{columns.front().size(), columns.size()};
  for (std::size_t token = 0; token < logits.rows(); ++token) {
    for (std::size_t s = 0; s < columns.size(); ++s) logits(token, s) = columns[s][token];
  }
  return logits;
}

Result<std::vector<std::vector<float>>> engine_scores(GradientEngine& engine,
                                                      std::span<const Continuation> next,
                                                      const LoraAdapter* adapter) {
  return as_decoding(engine).advance(lora_values(adapter), next, true);
}

}  // namespace hippocrypt::model
