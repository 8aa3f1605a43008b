#include "model/engine/transformer_engine.hpp"

#include <algorithm>
#include <optional>

#include "base/flush_denormals.hpp"
#include "base/text_table.hpp"
#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::model {
namespace {

Error unfit_lora_values(const ModelConfig& config) {
  std::vector<std::string> names;
  for (const LoraTarget target : all_lora_targets(config->modules()))
    names.push_back(lora_target_name(config->modules(), target));
  return {Errc::mismatch,
          "the adapter does not fit the model; train the same projections of each of its last "
          "layers, in the order " +
              word_list(names, "and")};
}

Result<LoraAdapter> adapter_of_values(const LoraValues& values, const ModelConfig& config) {
  LoraLiteral literal{values.rank, values.scale * static_cast<double>(values.rank), {}};
  for (const LoraTarget target : all_lora_targets(config->modules())) {
    const std::string last = lora_module_path(config->modules(), config->blocks - 1, target);
    if (std::ranges::count(values.matrices, last, &LoraMatrix::module) > 0)
      literal.targets.push_back(target);
  }
  const std::size_t width = literal.targets.size(), count = values.matrices.size();
  if (width == 0 || count % width != 0 || count / width > config->blocks)
    return unfit_lora_values(config);
  literal.first_block = config->blocks - count / width;
  // The sequences say where their inputs end, so any token will do.
  if (values.is_activated) literal.invocation = {0};
  HIPPOCRYPT_TRY(const auto lora, LoraConfig::create(literal, config));
  LoraAdapter adapter{config, lora};
  for (std::size_t i = 0; i < count; ++i) {
    const LoraMatrix& matrix = values.matrices[i];
    const std::size_t block = literal.first_block + i / width;
    auto& factors = adapter.at(block, i % width);
    if (matrix.module != lora_module_path(config->modules(), block, literal.targets[i % width]) ||
        matrix.a.size() != factors.a.size() || matrix.b.size() != factors.b.size())
      return unfit_lora_values(config);
    std::ranges::copy(matrix.a, factors.a.data());
    std::ranges::copy(matrix.b, factors.b.data());
  }
  return adapter;
}

Batch batch_of_sequences(std::span<const WeightedTokens> sequences) {
  Batch batch;
  for (const auto& [tokens, weights, input_tokens] : sequences) {
    if (input_tokens > 0) mark_input(batch, batch.tokens.size(), input_tokens);
    batch.sequences.push_back({batch.tokens.size(), tokens.size()});
    batch.tokens.insert(batch.tokens.end(), tokens.begin(), tokens.end());
    batch.loss_weight.insert(batch.loss_weight.end(), weights.begin(), weights.end());
  }
  return batch;
}

}  // namespace

Status TransformerEngine::gradients(const LoraValues& adapter,
                                    std::span<const PatientTokens> patients, const Sink& sink) {
  if (adapter.gradient_size() == 0) return unfit_lora_values(config_);
  HIPPOCRYPT_TRY(const LoraAdapter own, adapter_of_values(adapter, config_));
  Trainable trainable = adapter.trains_a ? Trainable::a_only : Trainable::b_only;
  if (adapter.trains_a && adapter.trains_b) trainable = Trainable::both;
  std::vector<float> gradient(adapter.gradient_size());
  const FloatMode mode = flush_denormals();
  return oracle_.run_whole([&]() -> Status {
    for (const PatientTokens& patient : patients) {
      const Batch batch = batch_of_sequences(patient);
      HIPPOCRYPT_TRY(const Step step, transformer_.forward_backward(batch, own, trainable));
      unit_gradient<float>(step.tape, batch.sequences, gradient);
      HIPPOCRYPT_TRY_VOID(sink(step.report.weighted_nll, gradient));
    }
    return {};
  });
}

Result<std::vector<float>> TransformerEngine::losses(const LoraValues& adapter,
                                                     const WeightedTokens& sequence) {
  std::optional<LoraAdapter> own;
  if (!adapter.matrices.empty()) {
    HIPPOCRYPT_TRY(own, adapter_of_values(adapter, config_));
  }
  const Batch batch = batch_of_sequences({&sequence, 1});
  LossReport report;
  const auto forward = [&]() -> Status {
    HIPPOCRYPT_TRY(report, transformer_.evaluate(batch, own ? &*own : nullptr));
    return {};
  };
  HIPPOCRYPT_TRY_VOID(oracle_.run_whole(forward));
  return std::move(report.nll);
}

}  // namespace hippocrypt::model
