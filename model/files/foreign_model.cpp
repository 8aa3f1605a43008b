#include "model/files/foreign_model.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <map>

#include "base/file.hpp"
#include "model/files/adapter_config.hpp"
#include "model/files/head_adapter.hpp"
#include "model/files/hf_shards.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::size_t most_foreign_matrices = 64;

/// Returns the value of the first of these keys that is there, or 0.
std::size_t size_named(const JsonObject& config, std::initializer_list<const char*> keys) {
  for (const char* key : keys) {
    if (const auto value = config.unsigned_value(key)) return *value;
  }
  return 0;
}

/// Some checkpoints were saved without the output head, and lack the first part of every name.
std::string layers_in_transformers(const std::string& stored) {
  if (stored == "h") return "transformer.h";
  return stored == "layers" || stored == "decoder.layers" ? "model." + stored : stored;
}

/// Finds the matrices that every layer has in the same shape. Experts and their routers are left
/// out, because transformers does not hold them as linear modules.
ForeignLayout find_layer_matrices(const HfShards& shards, std::size_t blocks, bool is_transposed) {
  static const re2::RE2 of_first_layer{R"(([A-Za-z_.]+)\.0\.([\w.]+)\.weight)"};
  static const re2::RE2 of_experts{R"(experts|router|(^|\.)gate$)"};
  std::map<std::string, std::vector<std::uint64_t>> shapes;
  for (const SafetensorsFile& file : shards.files()) {
    for (const auto& [name, tensor] : file.tensors()) {
      if (tensor.shape.size() == 2 && tensor.dtype != TensorDtype::other &&
          tensor.end > tensor.begin)
        shapes[name] = tensor.shape;
    }
  }
  ForeignLayout layout{.is_transposed = is_transposed};
  for (const auto& [name, shape] : shapes) {
    std::string layers, module;
    if (!re2::RE2::FullMatch(name, of_first_layer, &layers, &module)) continue;
    bool is_usable = !re2::RE2::PartialMatch(module, of_experts) &&
                     (layout.empty() || layers == layout.stored_layers);
    for (std::size_t block = 1; is_usable && block < blocks; ++block) {
      const auto same = shapes.find(fmt::format("{}.{}.{}.weight", layers, block, module));
      is_usable = same != shapes.end() && same->second == shape;
    }
    if (!is_usable) continue;
    layout.stored_layers = layers;
    layout.matrices.push_back({module, shape[is_transposed ? 1 : 0], shape[is_transposed ? 0 : 1]});
  }
  layout.layers = layers_in_transformers(layout.stored_layers);
  return layout;
}

}  // namespace

bool is_causal_model(const JsonObject& config) {
  const Json* const names = config.find("architectures");
  if (names == nullptr || names->empty() || !names->front().is_string()) return false;
  const auto& name = names->front().get_ref<const std::string&>();
  return (name.ends_with("ForCausalLM") || name.ends_with("LMHeadModel")) &&
         config.find("quantization_config") == nullptr;
}

Result<ModelConfig> load_foreign_config(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const auto config,
                 JsonObject::read(folder / "config.json", max_config_json_bytes));
  HIPPOCRYPT_TRY(const std::string type, config.text("model_type"));
  HIPPOCRYPT_TRY(const auto shards, HfShards::open(folder, default_safetensors_limit_bytes));
  ModelLiteral literal;
  literal.vocab = size_named(config, {"vocab_size"});
  literal.hidden = size_named(config, {"hidden_size", "n_embd", "n_embed", "d_model"});
  literal.blocks = size_named(config, {"num_hidden_layers", "n_layer", "n_layers", "num_layers"});
  const std::size_t positions =
      size_named(config, {"max_position_embeddings", "n_positions", "max_seq_len"});
  literal.max_context = positions > 0 ? std::min<std::size_t>(positions, 1 << 20) : 2048;
  // These only serve estimates of memory.
  literal.head_dim = 64;
  literal.heads = literal.kv_heads = std::max<std::size_t>(1, literal.hidden / literal.head_dim);
  literal.ffn = 4 * literal.hidden;
  literal.foreign =
      find_layer_matrices(shards, literal.blocks, type == "gpt2" || type == "openai-gpt");
  if (!is_causal_model(config) || literal.foreign.empty() ||
      literal.foreign.matrices.size() > most_foreign_matrices) {
    return Error{Errc::unsupported,
                 folder.string() + " is no causal language model with uniform layers; use another"};
  }
  return ModelConfig::create(std::move(literal));
}

Result<Hash256> hash_model_files(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const auto config, read_text_file(folder / "config.json", max_config_json_bytes));
  HIPPOCRYPT_TRY(const auto shards, HfShards::open(folder, default_safetensors_limit_bytes));
  Sha256 hash;
  hash.add_field(config);
  for (const SafetensorsFile& file : shards.files()) {
    HIPPOCRYPT_TRY(const auto bytes, map_file(file.source(), default_safetensors_limit_bytes));
    hash.add_field(*bytes);
  }
  return hash.finish();
}

Status read_listed_factors(SafetensorsFile& file, const ForeignLayout& layout, std::size_t blocks,
                           AdapterFolder& adapter) {
  AdapterFileConfig& config = adapter.config;
  config.foreign = layout;
  config.target_modules.clear();
  for (std::size_t block = 0; block < blocks; ++block) {
    for (const LoraTarget target : all_lora_targets(layout)) {
      const std::string stem = "base_model.model." + lora_module_path(layout, block, target);
      if (!file.contains(stem + ".lora_A.weight")) continue;
      AdapterTensor tensor{block, lora_target_name(layout, target), {}, {}};
      HIPPOCRYPT_TRY(tensor.a, file.read_matrix(stem + ".lora_A.weight"));
      HIPPOCRYPT_TRY(tensor.b, file.read_matrix(stem + ".lora_B.weight"));
      if (std::ranges::count(config.target_modules, tensor.module) == 0)
        config.target_modules.push_back(tensor.module);
      adapter.tensors.push_back(std::move(tensor));
    }
  }
  return {};
}

Result<AdapterFolder> read_adapter_for(const ModelConfig& model,
                                       const std::filesystem::path& folder) {
  if (model->is_encoder() || is_there(folder / head_file)) return read_head_adapter(model, folder);
  const ForeignLayout& layout = model->foreign;
  if (layout.empty()) return read_adapter_folder(folder);
  const auto path = folder / "adapter_config.json";
  HIPPOCRYPT_TRY(const std::string text, read_text_file(path, max_adapter_config_bytes));
  AdapterFolder adapter;
  AdapterFileConfig& config = adapter.config;
  HIPPOCRYPT_TRY(config, parse_adapter_config(text, path.string()));
  HIPPOCRYPT_TRY(auto file, SafetensorsFile::open(folder / "adapter_model.safetensors",
                                                  default_adapter_limit_bytes));
  HIPPOCRYPT_TRY_VOID(read_listed_factors(file, layout, model->blocks, adapter));
  if (2 * adapter.tensors.size() == file.tensors().size() && config.has_plain_scale())
    return adapter;
  return Error{Errc::unsupported,
               fmt::format("{}: the adapter is not plain LoRA of this model's layers; {}",
                           folder.string(), merge_with_peft)};
}

}  // namespace hippocrypt::model
