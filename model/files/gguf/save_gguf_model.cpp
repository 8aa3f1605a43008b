#include "model/files/gguf/save_gguf_model.hpp"

#include <array>
#include <map>

#include "model/core/rope.hpp"
#include "model/files/gguf/gguf_family_keys.hpp"
#include "model/files/gguf/gguf_names.hpp"
#include "model/files/gguf/gguf_slots.hpp"
#include "model/files/model_family.hpp"

namespace hippocrypt::model {
namespace {

/// Returns nothing if the rotary frequencies all have the same divisor.
std::vector<float> rope_divisors_of(const ModelConfig& config) {
  if (config->rope_scaling.kind != RopeScalingKind::llama3) return config->rope_scaling.divisors;
  ModelLiteral plain = config.literal();
  plain.rope_scaling = {};
  std::vector<float> divisors(config->rotated_pairs());
  for (std::size_t pair = 0; pair < divisors.size(); ++pair)
    divisors[pair] =
        static_cast<float>(rope_frequency(plain, pair) / rope_frequency(config.literal(), pair));
  return divisors;
}

std::map<std::string, std::vector<float>> rope_tensors_of(const ModelConfig& config) {
  const RopeScaling& scaling = config->rope_scaling;
  if (scaling.kind == RopeScalingKind::longrope)
    return {{short_divisors_name, scaling.divisors}, {long_divisors_name, scaling.long_divisors}};
  const std::vector<float> divisors = rope_divisors_of(config);
  if (divisors.empty()) return {};
  return {{rope_divisors_name, divisors}};
}

/// llama.cpp derives these properties from the architecture, whatever a file says.
Status check_gguf_can_describe(const ModelConfig& config) {
  const auto refuse = [](const std::string& what) {
    return Error{Errc::unsupported,
                 "GGUF cannot describe this model's " + what + "; use the model as a folder"};
  };
  const DecoderFamily& family = family_of(config.literal());
  if (config->attention != Attention::softmax) return refuse("attention");
  if (family.gguf != "llama" && rope_tensors_of(config).contains(rope_divisors_name))
    return refuse("RoPE scaling");
  const RopeScaling& scaling = config->rope_scaling;
  if (scaling.kind == RopeScalingKind::yarn && !family.has_query_growth &&
      (scaling.high_frequency != 32.0 || scaling.low_frequency != 1.0))
    return refuse("beta_fast and beta_slow");
  const SlidingWindow& window = config->sliding_window;
  if (family.id == ModelFamily::gemma3 && window.tokens > 0 &&
      window.blocks != all_but_every(6, config->blocks))
    return refuse("order of layers with a sliding window");
  if (family.no_rope_interval > 0 &&
      config->rope_blocks != all_but_every(family.no_rope_interval, config->blocks))
    return refuse("order of layers without RoPE");
  if (!family.has_multipliers && config->query_scalar != gguf_query_scalar(config.literal()))
    return refuse("scale of attention scores");
  return {};
}

void add_gguf_shape(const ModelConfig& config, GgufHeader& header) {
  const std::string name{family_of(config.literal()).gguf};
  header.add_text("general.architecture", name);
  header.add_text("general.type", "model");
  header.add_count(name + ".vocab_size", config->vocab);
  header.add_count(name + ".context_length", gguf_context_of(config));
  header.add_count(name + ".embedding_length", config->hidden);
  header.add_count(name + ".block_count", config->blocks);
  header.add_count(name + ".feed_forward_length", config->ffn);
  header.add_count(name + ".attention.head_count", config->heads);
  header.add_count(name + ".attention.head_count_kv", config->kv_heads);
  header.add_count(name + ".attention.key_length", config->head_dim);
  header.add_count(name + ".attention.value_length", config->head_dim);
  header.add_number(name + ".attention.layer_norm_rms_epsilon", config->rms_epsilon);
  header.add_count(name + ".rope.dimension_count", 2 * config->rotated_pairs());
  header.add_number(name + ".rope.freq_base", config->rope_theta);
  if (config->rope_scaling.kind == RopeScalingKind::linear) {
    header.add_text(name + ".rope.scaling.type", "linear");
    header.add_number(name + ".rope.scaling.factor", config->rope_scaling.factor);
  }
  add_gguf_family_keys(config.literal(), header);
  if (config->family == ModelFamily::gemma3 && config->sliding_window.tokens > 0) {
    header.add_count(name + ".attention.sliding_window", config->sliding_window.tokens);
    header.add_number(name + ".rope.freq_base_swa", config->sliding_window.rope_theta);
  }
}

/// Files number their prevailing type differently from tensors.
std::size_t gguf_file_type(GgmlType type) {
  if (type == GgmlType::q8_0) return 7;
  if (type == GgmlType::bf16) return 32;
  return static_cast<std::size_t>(type);
}

GgmlType stored_type_of(const GgufSlot& slot, GgmlType of_matrices) {
  if (slot.shape.size() == 1) return GgmlType::f32;
  const bool has_partial_blocks = of_matrices == GgmlType::q8_0 && slot.shape.back() % 32 != 0;
  return has_partial_blocks ? GgmlType::f16 : of_matrices;
}

Status append_gguf_slots(std::span<const GgufSlot> slots, Model& model, GgmlType type,
                         const std::string& path, AtomicFile& file) {
  for (const GgufSlot& slot : slots) {
    std::span<const float> values = slot.values(model);
    Matrix pairs;
    if (slot.is_rotated && family_of(model.config.literal()).interleaves_gguf) {
      const std::size_t rows = slot.shape.front();
      pairs =
          interleave_halves({values.data(), rows, values.size() / rows}, model.config->head_dim);
      values = pairs.values();
    }
    HIPPOCRYPT_TRY_VOID(
        append_gguf_tensor(file, {path, slot.name}, values, stored_type_of(slot, type)));
  }
  return {};
}

}  // namespace

Status save_gguf_model(const ModelConfig& config, const LayerSource& source, GgufHeader header,
                       GgmlType type, const std::filesystem::path& path) {
  HIPPOCRYPT_TRY_VOID(check_gguf_can_describe(config));
  add_gguf_shape(config, header);
  header.add_count("general.file_type", gguf_file_type(type));
  header.add_count("general.quantization_version", 2);
  const auto slots = gguf_slots_of(config);
  for (const std::vector<GgufSlot>& part : slots) {
    for (const GgufSlot& slot : part)
      header.add_tensor(slot.name, slot.shape, stored_type_of(slot, type));
  }
  const auto rope_tensors = rope_tensors_of(config);
  for (const auto& [name, divisors] : rope_tensors)
    header.add_tensor(name, std::array{std::uint64_t{divisors.size()}}, GgmlType::f32);

  HIPPOCRYPT_TRY(AtomicFile file, AtomicFile::create(path));
  HIPPOCRYPT_TRY_VOID(file.append(std::move(header).take()));
  const auto write_layer = [&](Model& model, std::uint32_t block) {
    Status written = append_gguf_slots(slots.at(block), model, type, path.string(), file);
    model.base.blocks[block] = {};
    return written;
  };
  HIPPOCRYPT_TRY(Model rest, source(write_layer));
  HIPPOCRYPT_TRY_VOID(append_gguf_slots(slots.back(), rest, type, path.string(), file));
  for (const auto& [name, divisors] : rope_tensors)
    HIPPOCRYPT_TRY_VOID(append_gguf_tensor(file, {path.string(), name}, divisors, GgmlType::f32));
  return file.commit();
}

}  // namespace hippocrypt::model
