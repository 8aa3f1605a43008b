#include "model/files/foreign_model.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <map>

#include "base/file.hpp"
#include "model/files/adapter_config.hpp"
#include "model/files/head_adapter.hpp"
#include "model/files/hf_shards.hpp"
#include "model/files/selector_file.hpp"
#include "model/files/tensor_names.hpp"
#include "model/files/vision_family.hpp"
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

using MatrixShapes = std::map<std::string, std::vector<std::uint64_t>>;

/// Lists the matrices of the language model, under the names that it would have alone.
MatrixShapes language_matrices(const HfShards& shards, const JsonObject& config) {
  const bool has_vision = vision_family_in(config) != VisionFamily::none;
  // Where an unknown family nests its language model, the names that PEFT needs are unknown too.
  const bool is_unknown = !has_vision && config.find("text_config") != nullptr;
  MatrixShapes shapes;
  for (const SafetensorsFile& file : shards.files()) {
    for (const auto& [stored, tensor] : file.tensors()) {
      const std::string name = language_tensor_name(stored);
      if (is_unknown && name != stored) continue;
      if (has_vision && !name.starts_with(plain_layers) && name != embedding_name) continue;
      if (tensor.shape.size() == 2 && tensor.dtype != TensorDtype::other &&
          tensor.end > tensor.begin)
        shapes[name] = tensor.shape;
    }
  }
  return shapes;
}

/// Fills in the sizes that a text_config leaves out because they equal transformers' defaults.
void infer_missing_sizes(const MatrixShapes& shapes, ModelLiteral& literal) {
  const auto embedding = shapes.find(std::string{embedding_name});
  if (embedding == shapes.end()) return;
  if (literal.vocab == 0) literal.vocab = embedding->second[0];
  if (literal.hidden == 0) literal.hidden = embedding->second[1];
  if (literal.blocks > 0) return;
  while (shapes.contains(module_path(literal.blocks, "down_proj") + ".weight")) ++literal.blocks;
}

/// Finds the matrices that every layer has in the same shape. Experts, their routers and Gemma 3n's
/// mixing coefficients are left out, because transformers does not use them as linear modules.
ForeignLayout find_layer_matrices(const MatrixShapes& shapes, std::size_t blocks,
                                  bool is_transposed) {
  static const re2::RE2 of_first_layer{R"(([A-Za-z_.]+)\.0\.([\w.]+)\.weight)"};
  static const re2::RE2 of_experts{R"(experts|router|(^|\.)gate$|^altup\.)"};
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

/// Returns PEFT's name of a module, whether or not the adapter's model had a vision part.
std::string stem_in_file(const SafetensorsFile& file, std::string path) {
  const std::string prefix = "base_model.model.";
  if (path.starts_with(plain_layers) && !file.contains(prefix + path + ".lora_A.weight"))
    path.replace(0, plain_layers.size(), nested_layers);
  return prefix + path;
}

/// Reads an output adapter, if the file has one, and takes its rank and alpha out of the patterns.
Status read_foreign_output(SafetensorsFile& file, AdapterFolder& adapter) {
  const std::string stem = output_tensor_stem;
  const std::string a = stem + ".lora_A.weight", b = stem + ".lora_B.weight";
  if (!file.contains(a) || !file.contains(b)) return {};
  AdapterFileConfig& config = adapter.config;
  const auto rank = config.rank_pattern.extract(output_module);
  const auto alpha = config.alpha_pattern.extract(output_module);
  const double scale = (alpha ? alpha.mapped() : config.alpha) /
                       (rank ? rank.mapped() : static_cast<double>(config.rank));
  HIPPOCRYPT_TRY(adapter.output, read_output_adapter(file, a, b, scale));
  return {};
}

}  // namespace

bool is_causal_model(const JsonObject& config) {
  const Json* const names = config.find("architectures");
  if (names == nullptr || names->empty() || !names->front().is_string()) return false;
  const auto& name = names->front().get_ref<const std::string&>();
  const bool has_vision =
      name.ends_with("ForConditionalGeneration") && vision_family_in(config) != VisionFamily::none;
  return (has_vision || name.ends_with("ForCausalLM") || name.ends_with("LMHeadModel")) &&
         config.find("quantization_config") == nullptr;
}

Result<ModelConfig> load_foreign_config(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const auto whole, JsonObject::read(folder / "config.json", max_config_json_bytes));
  HIPPOCRYPT_TRY(const std::string type, whole.text("model_type"));
  const auto part = whole.object("text_config");
  const JsonObject& config = part && vision_family_in(whole) != VisionFamily::none ? *part : whole;
  HIPPOCRYPT_TRY(const auto shards, HfShards::open(folder, default_safetensors_limit_bytes));
  ModelLiteral literal;
  literal.vocab = size_named(config, {"vocab_size"});
  literal.hidden = size_named(config, {"hidden_size", "n_embd", "n_embed", "d_model"});
  literal.blocks = size_named(config, {"num_hidden_layers", "n_layer", "n_layers", "num_layers"});
  const MatrixShapes shapes = language_matrices(shards, whole);
  infer_missing_sizes(shapes, literal);
  const std::size_t positions =
      size_named(config, {"max_position_embeddings", "n_positions", "max_seq_len"});
  literal.max_context = positions > 0 ? std::min<std::size_t>(positions, 1 << 20) : 2048;
  // These only serve estimates of memory.
  literal.head_dim = 64;
  literal.heads = literal.kv_heads = std::max<std::size_t>(1, literal.hidden / literal.head_dim);
  literal.ffn = 4 * literal.hidden;
  literal.foreign =
      find_layer_matrices(shapes, literal.blocks, type == "gpt2" || type == "openai-gpt");
  if (size_named(config, {"num_kv_shared_layers"}) > 0) {  // Their files may hold unused matrices.
    std::erase_if(literal.foreign.matrices, [](const ForeignLayout::Module& matrix) {
      return matrix.name == "self_attn.k_proj" || matrix.name == "self_attn.v_proj";
    });
  }
  if (!is_causal_model(whole) || literal.foreign.empty() ||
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
      const std::string stem = stem_in_file(file, lora_module_path(layout, block, target));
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
  HIPPOCRYPT_TRY(adapter.selector, read_selector(file));
  HIPPOCRYPT_TRY_VOID(read_foreign_output(file, adapter));
  const std::size_t modules = adapter.tensors.size() + (adapter.output ? 1 : 0);
  if (2 * modules == file.tensors().size() && config.has_plain_scale()) return adapter;
  return Error{Errc::unsupported,
               fmt::format("{}: the adapter is not plain LoRA of this model's layers; {}",
                           folder.string(), merge_with_peft)};
}

}  // namespace hippocrypt::model
