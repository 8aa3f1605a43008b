#include "federation/plan/memory_forecast.hpp"

#include <algorithm>

#include "base/parallel.hpp"
#include "crypto/core/params.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/client/backend/layer_pass.hpp"
#include "federation/client/backend/run_model.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/client/training/micro_batch_size.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/plan/server_traffic.hpp"
#include "model/core/encoder_family.hpp"
#include "model/core/weights.hpp"
#include "model/files/hospital_part.hpp"
#include "model/linear/packed_oracle.hpp"

namespace hippocrypt::federation {
namespace {

using model::LinearGroup;

constexpr std::uint64_t program_bytes = 24U << 20;
constexpr std::uint64_t word = 4;  // float, and word of a polynomial

template <class Body>
void for_each_group(const Body& body) {
  for (std::size_t g = 0; g < model::linear_group_count; ++g) body(static_cast<LinearGroup>(g));
}

std::uint64_t most_features(const model::ModelConfig& config) {
  std::size_t most = 0;
  for_each_group([&](LinearGroup group) {
    most = std::max({most, config.out_features(group), config.in_features(group)});
  });
  return most;
}

std::vector<model::LoraTargetShape> adapted_matrices(const AdapterConfig& adapter,
                                                     const model::ModelConfig& shape) {
  std::vector<model::LoraTargetShape> matrices;
  if (const auto targets = adapter_targets(adapter, shape)) {  // Making the adapter reports errors.
    for (const auto target : *targets) matrices.push_back(model::lora_target_shape(shape, target));
  }
  return matrices;
}

/// Values a token that its backward leaves for the gradients of the units (model::LoraBlockTapeT).
std::uint64_t taped_values(const FederationConfig& config, const model::ModelConfig& shape) {
  const bool has_a = model::trains_a(trainable_of(config.adapter.mode));
  std::uint64_t sum = 2 * std::uint64_t{config.adapter.rank} * config.adapter.targets.size();
  const auto matrices = adapted_matrices(config.adapter, shape);
  for_each_group([&](LinearGroup group) {
    if (!std::ranges::contains(matrices, group, &model::LoraTargetShape::group)) return;
    sum += shape.out_features(group) + (has_a ? shape.in_features(group) : 0);
  });
  return sum;
}

/// Values a token of one block's backward that are gone after it, and of the residual stream.
std::uint64_t passing_values(const model::ModelConfig& shape) {
  return 6 * shape->hidden + 4 * shape->ffn + 2 * shape.out_features(LinearGroup::qkv);
}

/// Returns the values of a token that a forward pass holds at once.
std::uint64_t forward_values(const model::ModelConfig& shape) {
  return 4 * shape->hidden + 3 * shape->ffn;
}

/// Frames, plaintexts and polynomials of the tiles under way, and the pads.
std::uint64_t sending_bytes(const FederationConfig& config, const model::ModelConfig& shape) {
  const std::uint64_t values = most_features(shape) * config.encryption.tile_tokens;
  const std::uint64_t pads = std::uint64_t{config.encryption.pad_mib} << 20;
  return (config.encryption.tiles_in_flight + 1) * values * 3 * word + pads;
}

std::uint64_t residual_bytes(const EncryptionConfig& encryption, const model::ModelConfig& shape) {
  std::uint64_t outputs = 0;
  for_each_group([&](LinearGroup group) { outputs += shape.out_features(group); });
  return shape->blocks * outputs * encryption.exact_channels * word;
}

/// A large model's weights and hints are mapped, and one matrix at a time is in memory beside the
/// masks. A small model's are all in memory.
std::uint64_t server_bytes(const FederationConfig& config, const model::ModelConfig& shape,
                           std::uint64_t masks) {
  if (model::gains_by_packing(shape)) return 2 * masks;
  const auto traffic = server_traffic(config, shape);
  return 3 * model::parameter_counts(shape).frozen + (traffic ? traffic->kept_hint_bytes : 0);
}

/// The vectors by which answers are checked: 5 words for an output and 24 for an input.
std::uint64_t check_key_bytes(const model::ModelConfig& shape, bool with_backward) {
  std::uint64_t words = 0;
  for_each_group([&](LinearGroup group) {
    const std::uint64_t out = shape.out_features(group), in = shape.in_features(group);
    words += 5 * out + 24 * in + (with_backward ? 5 * in + 24 * out : 0);
  });
  return shape->blocks * words * word;
}

std::uint64_t local_layer_bytes(const EncryptionConfig& encryption,
                                const model::ModelConfig& shape) {
  const std::size_t local = shape->blocks - encryption.blocks_at_server(shape->blocks);
  if (local > 0 && model::packs_local_layers(shape)) return model::last_layers_bytes(shape, local);
  return model::parameter_counts(shape).frozen / shape->blocks * local;
}

/// Returns one layer's hints, and the tiles at its four products with their ciphertexts.
std::uint64_t layer_pass_bytes(const EncryptionConfig& encryption, const model::ModelConfig& shape,
                               std::size_t ring_dim) {
  std::uint64_t hints = 0, a_token = (6 * shape->hidden + 3 * shape->ffn) * word;
  for_each_group([&](LinearGroup group) {
    const std::uint64_t out = shape.out_features(group), in = shape.in_features(group);
    hints += out * ring_dim * word;
    a_token += (in * encryption.upload_bits + out * encryption.download_bits) / 8;
  });
  return hints + a_token * encryption.tile_tokens;
}

/// Returns the activations of a micro-batch of stored rows. Local threads take a few windows each.
std::uint64_t feature_work_bytes(const FederationConfig& config, const model::ModelConfig& shape) {
  const std::uint64_t tokens = std::max(whitening_tokens(shape), feature_pass_tokens(config));
  const std::uint64_t at_once =
      config.encryption.uses_server() ? tokens : 2 * std::uint64_t{config.training.max_note_tokens};
  return word * (3 * shape->hidden * tokens + (6 * shape->hidden + 2 * shape->ffn) * at_once);
}

/// Returns the activations of the micro-batches of a step that passes the model.
std::uint64_t step_work_bytes(const FederationConfig& config, const model::ModelConfig& shape,
                              std::size_t unit_tokens) {
  const std::size_t layers = Parts{config}.adapted_layers(shape->blocks);
  if (layers == 0 || unit_tokens == 0) return 0;
  std::size_t tokens = step_room(config.training, config.encryption).pass_tokens;
  if (!steps_ask_server(config, shape)) {
    const std::size_t bound = config.training.patient_step_tokens();
    const std::size_t unit = config.privacy.constant_time ? bound : std::min(unit_tokens, bound);
    tokens = std::min(tokens, std::max(micro_batch_tokens(config, shape, machine_threads()), unit));
  }
  const bool spills = tokens > most_tokens_in_memory(config, shape);
  const std::uint64_t a_token =
      (spills ? 2 : layers) * std::max(cached_values(config, shape), taped_values(config, shape)) +
      passing_values(shape);
  const std::size_t threads = std::max<std::size_t>(
      machine_threads() / std::max<std::size_t>(config.hospitals.size(), 1), 1);
  const std::size_t at_once =
      config.encryption.uses_server() ? 1 : parallel_micro_batches(config, shape, threads);
  return at_once * a_token * tokens * word;
}

model::ModelConfig opened_shape(const FederationConfig& config, const model::ModelConfig& whole) {
  if (opened_layers(config) == 0 || !whole->is_encoder()) return whole;
  const auto cut = model::first_layers(whole, opened_layers(config));
  return cut ? *cut : whole;
}

}  // namespace

std::uint64_t client_part_bytes(const EncryptionConfig& encryption,
                                const model::ModelConfig& shape) {
  return model::parameter_counts(shape).client() * word + residual_bytes(encryption, shape) +
         check_key_bytes(shape, true) + local_layer_bytes(encryption, shape);
}

MemoryForecast forecast_memory(const FederationConfig& config, const model::ModelConfig& whole,
                               std::size_t unit_tokens, std::uint64_t feature_rows) {
  const model::ModelConfig model_config = opened_shape(config, whole);
  const EncryptionConfig& encryption = config.encryption;
  const auto counts = model::parameter_counts(model_config);
  const std::uint64_t frozen = counts.frozen, client = counts.client();
  MemoryForecast out;
  out.program = program_bytes;
  if (const auto rows = Parts{config}.stored_rows()) {
    out.working = feature_work_bytes(config, model_config);
    out.features = std::min(rows->bytes(feature_rows, model_config), feature_memory_limit(config));
  }
  if (encryption.engine.is_external()) {
    // The hospital holds about 16 words for each value of the adapter, and the engine the rest.
    for (const auto& matrix : adapted_matrices(config.adapter, model_config))
      out.working +=
          16 * word * model_config->blocks * config.adapter.rank * (matrix.in + matrix.out);
    return out;
  }
  out.model = (frozen + client) * word;
  out.shared = client * word;
  if (encryption.uses_server() || model::is_hospital_part(config.model.path)) {
    // The tables are mapped, and only a large decoder's chunks in use count.
    out.model = 0;
    out.shared -= (model_config->is_encoder() ? counts.embedding : counts.head) * word;
    if (!model_config->is_encoder() && model::gains_by_packing(model_config))
      out.shared -=
          counts.embedding * word / 16 * (16 - std::min<std::size_t>(16, machine_threads()));
  }
  if (encryption.oracle == OracleKind::automatic || encryption.uses_server()) {
    out.shared += local_layer_bytes(encryption, model_config);
  }
  if (encryption.oracle == OracleKind::plain_fp32) out.shared += frozen * word;
  if (encryption.oracle == OracleKind::plain_int8) out.shared += 2 * frozen;
  if (packs_model(encryption) && model::gains_by_packing(model_config) &&
      !model::is_hospital_part(config.model.path)) {
    // The packed model is mapped, and of its float tables only the rows of tokens are read.
    out.model = 0;
    out.shared = model::packed_model_bytes(model_config) - client * word;
  }
  const std::uint64_t sent = encryption.uses_server() ? sending_bytes(config, model_config) : 0;
  const auto params = params_of(encryption);
  const bool by_layer =
      params && passes_by_layer(encryption) && !steps_ask_server(config, model_config);
  if (params && encryption.uses_server()) {
    const std::uint64_t masks = most_features(model_config) * params->ring_dim() * word;
    out.server = server_bytes(config, model_config, masks);
    // Beside the masks, the hints of one product are read at a time.
    out.shared += (by_layer ? masks / 2 : 2 * masks) + check_key_bytes(model_config, !by_layer) +
                  residual_bytes(encryption, model_config);
  }
  out.working = std::max(out.working, step_work_bytes(config, model_config, unit_tokens));
  if (steps_ask_server(config, model_config)) {
    out.working += sent;
  } else if (by_layer) {
    // The local layers are first read after the pass.
    const std::uint64_t pass = layer_pass_bytes(encryption, model_config, params->ring_dim());
    out.working =
        std::max(out.working, pass - std::min(pass, local_layer_bytes(encryption, model_config)));
  } else if (encryption.uses_server()) {
    const std::uint64_t tokens = step_room(config.training, encryption).pass_tokens;
    out.working = std::max(out.working, sent + forward_values(model_config) * tokens * word);
  }
  return out;
}

}  // namespace hippocrypt::federation
