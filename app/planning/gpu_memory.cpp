#include "app/planning/gpu_memory.hpp"

#include <algorithm>
#include <set>

#include "federation/adapter/adapter_factory.hpp"
#include "federation/common/parts/parts.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t fp32_bytes = sizeof(float);
/// A weight has 4 bits, and 64 of them share a scale in fp32.
constexpr double nf4_weight_bytes = 0.5 + 4.0 / 64;

std::size_t feed_forward_width(const model::ModelConfig& shape) {
  std::size_t widest = shape->foreign.empty() ? shape->ffn : 0;
  for (const auto& matrix : shape->foreign.matrices) widest = std::max(widest, matrix.in);
  return widest;
}

/// Returns what a frozen layer keeps of a token, if a value has `bytes`. A product with a frozen
/// matrix keeps nothing, so only the norms, the attention and the activation function count.
std::size_t frozen_layer_bytes(const model::ModelConfig& shape, std::size_t bytes) {
  std::size_t normed = (shape->post_norms ? 4 : 2) * shape->hidden;
  if (shape->qk_norm) normed += shape.query_width() + shape.kv_width();
  const std::size_t attention = 4 * shape.query_width();  // Grouped keys and values are repeated.
  const std::size_t activated = (shape->gated_ffn ? 3 : 1) * feed_forward_width(shape);
  // RMSNorm computes in fp32.
  return (shape->is_encoder() ? bytes : fp32_bytes) * normed + bytes * (attention + activated);
}

struct LoraLayerValues {
  std::size_t all = 0, trained = 0, saved_of_token = 0;
};

LoraLayerValues lora_layer_values(const federation::AdapterConfig& adapter,
                                  const model::ModelConfig& shape,
                                  const std::vector<model::LoraTarget>& targets, bool is_fp32) {
  const bool trains_a = model::trains_a(federation::trainable_of(adapter.mode));
  // The gradient of A needs its input in fp32. Where no cast copies it, matrices share it.
  const bool shares_inputs = is_fp32 && shape->foreign.empty();
  std::set<model::LinearGroup> kept{model::LinearGroup::attention_out};
  LoraLayerValues values;
  for (const model::LoraTarget target : targets) {
    const model::LoraTargetShape matrix = model::lora_target_shape(shape, target);
    values.all += adapter.rank * (matrix.in + matrix.out);
    values.trained += adapter.rank * ((trains_a ? matrix.in : 0) + matrix.out);
    values.saved_of_token += adapter.rank;
    if (trains_a && (!shares_inputs || kept.insert(matrix.group).second))
      values.saved_of_token += matrix.in;
  }
  return values;
}

double device_weight_bytes(const model::ModelConfig& shape, std::size_t bytes, bool is_nf4) {
  const model::ParameterCounts counts = model::parameter_counts(shape);
  if (!is_nf4) return static_cast<double>(bytes * counts.total());
  return static_cast<double>(bytes * counts.client()) +
         nf4_weight_bytes * static_cast<double>(counts.frozen);
}

}  // namespace

Result<GpuMemory> forecast_gpu_memory(const federation::FederationConfig& config,
                                      const model::ModelConfig& shape,
                                      const federation::EngineConfig& engine) {
  HIPPOCRYPT_TRY(const auto targets, federation::adapter_targets(config.adapter, shape));
  const bool is_fp32 = engine.precision == federation::Precision::fp32;
  const bool is_nf4 = engine.precision == federation::Precision::nf4;
  const std::size_t bytes = is_fp32 ? fp32_bytes : 2;
  const std::size_t layers = federation::Parts{config}.adapted_layers(shape->blocks);
  const std::size_t tokens =
      std::min<std::size_t>(config.training.max_note_tokens, shape->max_context);
  const LoraLayerValues lora = lora_layer_values(config.adapter, shape, targets, is_fp32);

  const std::size_t layer = frozen_layer_bytes(shape, bytes) + fp32_bytes * lora.saved_of_token;
  const std::size_t outputs = fp32_bytes * (shape->is_encoder() ? shape->hidden : shape->vocab);
  const std::size_t kept = engine.gradient_checkpointing ? bytes * shape->hidden : layer;
  const std::size_t in_layer =
      (engine.gradient_checkpointing ? layer : 0) + 3 * fp32_bytes * feed_forward_width(shape);
  // A gradient exists as its parts, as one vector, and as the patient's sum.
  const std::size_t adapter = fp32_bytes * layers * (lora.all + 3 * lora.trained);
  return GpuMemory{tokens, device_weight_bytes(shape, bytes, is_nf4), static_cast<double>(adapter),
                   static_cast<double>(tokens * (layers * kept + outputs)),
                   static_cast<double>(tokens * std::max(in_layer, 2 * outputs))};
}

}  // namespace hippocrypt::app
