#include "model/files/hf_model.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <functional>

#include "base/file.hpp"
#include "model/files/encoder_model.hpp"
#include "model/files/hf_config.hpp"
#include "model/files/hf_rope.hpp"
#include "model/files/hf_shards.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/mistaken_file.hpp"
#include "model/files/model_family.hpp"
#include "model/files/stored_rows.hpp"
#include "model/files/tensor_names.hpp"

namespace hippocrypt::model {
namespace {

Result<HfConfig> read_config(const std::filesystem::path& folder) {
  const auto path = folder / "config.json";
  HIPPOCRYPT_TRY(const std::string text, read_text_file(path, max_config_json_bytes));
  HIPPOCRYPT_TRY(HfConfig config, parse_hf_config(text, path.string()));
  if (!config.has_conflicting_ties) return config;
  // transformers then takes the output matrix if one is stored.
  const auto shards = HfShards::open(folder, default_safetensors_limit_bytes);
  if (shards && shards->contains(head_name)) config.literal.tied_head = false;
  return config;
}

/// Some checkpoints of tied models store the embeddings twice.
Status check_tied_head(const HfShards& shards, const Matrix& embedding,
                       const std::filesystem::path& folder) {
  const auto is_head = [](const auto& name) { return language_tensor_name(name) == head_name; };
  const auto head = StoredRows::find(shards.files(), is_head);
  bool is_copy = head && head->rows() == embedding.rows();
  for (std::size_t r = 0; is_copy && r < embedding.rows(); ++r) {
    const auto row = head->row(r);
    is_copy = row && std::ranges::equal(*row, embedding.row(r));
  }
  if (is_copy) return {};
  return Error{
      Errc::mismatch,
      fmt::format("{}: config.json ties the output matrix to the embeddings, but the "
                  "tensor {} differs from them; set tie_word_embeddings to false to use it",
                  folder.string(), head_name)};
}

/// What files leave out of the gains of norms, which are the only vectors of such a model.
float gain_offset(const ModelConfig& config) {
  return config->family == ModelFamily::gemma3 ? 1.0F : 0.0F;
}

using Shape = std::vector<std::uint64_t>;

/// Calls `visit` for every tensor of a block in turn, with its name, its shape, and a function that
/// finds its values in a model; an error ends the walk.
template <class Visit>
Status for_each_block_tensor(const ModelConfig& config, std::uint32_t block, const Visit& visit) {
  for (const LoraTarget target : all_lora_targets(config->modules())) {
    const LoraTargetShape part = lora_target_shape(config, target);
    const std::string path = lora_module_path(config->modules(), block, target);
    const auto rows = [&](auto& model) {
      auto& stacked = model.base.at(LinearSite{block, part.group});
      HIPPOCRYPT_CHECK(stacked.rows() == config.out_features(part.group));
      HIPPOCRYPT_CHECK(stacked.cols() == part.in);
      return stacked.values().subspan(part.row_begin * part.in, part.out * part.in);
    };
    HIPPOCRYPT_TRY_VOID(visit(path + ".weight", Shape{part.out, part.in}, rows));
    if (!config->qkv_bias || part.group != LinearGroup::qkv) continue;
    const auto bias = [&](auto& model) {
      return std::span{model.client.qkv_bias.at(block)}.subspan(part.row_begin, part.out);
    };
    HIPPOCRYPT_TRY_VOID(visit(path + ".bias", Shape{part.out}, bias));
  }
  for (const BlockVector norm : block_vectors) {
    if (!has_norm(config.literal(), norm)) continue;
    const std::string name = block_tensor_name(block, norm_name(norm, config->post_norms));
    const auto gains = [&](auto& model) { return std::span{model.client.of(norm).at(block)}; };
    HIPPOCRYPT_TRY_VOID(visit(name, Shape{size_of(norm, config)}, gains));
  }
  return {};
}

using BlockHook = std::function<Status(std::uint32_t block)>;

/// The same for the whole model. `begin` and `end` are called before and after each block.
template <class Visit>
Status for_each_tensor(const ModelConfig& config, const Visit& visit, const BlockHook& begin = {},
                       const BlockHook& end = {}) {
  const Shape vocab_shape{config->vocab, config->hidden};
  HIPPOCRYPT_TRY_VOID(visit(std::string{embedding_name}, vocab_shape,
                            [](auto& model) { return model.client.embedding.values(); }));
  for (std::uint32_t block = 0; block < config->blocks; ++block) {
    if (begin) HIPPOCRYPT_TRY_VOID(begin(block));
    HIPPOCRYPT_TRY_VOID(for_each_block_tensor(config, block, visit));
    if (end) HIPPOCRYPT_TRY_VOID(end(block));
  }
  HIPPOCRYPT_TRY_VOID(visit(std::string{final_norm_name}, Shape{config->hidden},
                            [](auto& model) { return std::span{model.client.final_norm}; }));
  if (config->tied_head) return {};
  return visit(std::string{head_name}, vocab_shape,
               [](auto& model) { return model.client.head.values(); });
}

/// The config with rope scaling that config.json can say. Errors: unsupported.
Result<ModelConfig> without_divisors(const ModelConfig& config,
                                     const std::filesystem::path& folder) {
  if (config->rope_scaling.kind != RopeScalingKind::factors) return config;
  ModelLiteral literal = config.literal();
  HIPPOCRYPT_TRY(literal.rope_scaling,
                 with_source(folder.string(), rope_without_divisors(literal)));
  return ModelConfig::create(std::move(literal));
}

}  // namespace

Result<Model> load_model_folder(const std::filesystem::path& folder,
                                std::uint64_t shard_limit_bytes, const BlockSink& sink) {
  if (is_hospital_part(folder)) {
    return Error{
        Errc::unsupported,
        folder.string() +
            ": this folder holds only a hospital's part of a model, without its frozen matrices; "
            "use the whole model, or a remote blind server if this command has --site"};
  }
  HIPPOCRYPT_TRY(HfConfig config_file, read_config(folder));
  if (config_file.literal.is_encoder()) {
    HIPPOCRYPT_TRY(const ModelConfig config, load_folder_config(folder));
    return load_encoder(folder, config, sink, shard_limit_bytes);
  }
  auto opened = HfShards::open(folder, shard_limit_bytes);
  // The headers may add reasons; without them, report what config.json alone says.
  std::vector<std::string> reasons = std::move(config_file.unsupported);
  if (opened.has_value() && config_file.is_known) {
    for (auto& reason : opened->unsupported_tensors(config_file.literal)) {
      reasons.push_back(std::move(reason));
    }
  }
  if (!reasons.empty()) return unsupported_model(folder.string(), reasons);
  HIPPOCRYPT_TRY(HfShards shards, std::move(opened));
  HIPPOCRYPT_TRY(const ModelConfig config, ModelConfig::create(config_file.literal));
  // Names and shapes before anything is allocated: a config.json may claim any size.
  const auto expect = [&](const std::string& name, const Shape& shape, const auto&) {
    return shards.expect(name, shape);
  };
  HIPPOCRYPT_TRY_VOID(for_each_tensor(config, expect));
  HIPPOCRYPT_TRY_VOID(check_room(config, sink));
  Model model{config, {}, zero_client_weights<float>(config)};
  model.base.blocks.resize(config->blocks);
  const float offset = gain_offset(config);
  const auto read = [&](const std::string& name, const Shape& shape, const auto& values_in) {
    const std::span<float> out = values_in(model);
    Status done = shards.read_into(name, out);
    if (offset != 0.0F && shape.size() == 1) {
      for (float& gain : out) gain += offset;
    }
    return done;
  };
  const auto begin_block = [&](std::uint32_t block) {
    model.base.blocks[block] = zero_block_weights(config);
    if (block > 0 || !config->tied_head || !shards.contains(head_name)) return Status{};
    return check_tied_head(shards, model.client.embedding, folder);
  };
  const auto end_block = [&](std::uint32_t block) { return sink ? sink(model, block) : Status{}; };
  HIPPOCRYPT_TRY_VOID(for_each_tensor(config, read, begin_block, end_block));
  return model;
}

Result<ModelConfig> load_folder_config(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const HfConfig config, read_config(folder));
  if (!config.unsupported.empty()) return unsupported_model(folder.string(), config.unsupported);
  return ModelConfig::create(config.literal);
}

Result<SpecialTokenIds> load_special_token_ids(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const HfConfig config, read_config(folder));
  SpecialTokenIds out = config.tokens;
  const auto path = folder / "generation_config.json";
  const auto text = read_text_file(path, max_config_json_bytes);
  if (!text && text.error().code == Errc::not_found) return out;
  if (!text) return text.error();
  HIPPOCRYPT_TRY(const auto more, parse_end_tokens(*text, path.string()));
  for (const std::uint64_t id : more) {
    if (std::find(out.ends.begin(), out.ends.end(), id) == out.ends.end()) out.ends.push_back(id);
  }
  return out;
}

ModelTensor find_model_tensor(Model& model, std::string_view name) {
  ModelTensor found;
  const auto look = [&](const std::string& known, const Shape& shape, const auto& values_in) {
    const float offset = shape.size() == 1 ? gain_offset(model.config) : 0.0F;
    if (known == name) found = {shape, values_in(model), offset};
    return Status{};
  };
  const Status walked = for_each_tensor(model.config, look);
  HIPPOCRYPT_CHECK(walked.has_value());
  return found;
}

Status save_model_folder(const Model& model, const std::filesystem::path& folder,
                         const SaveModelOptions& options) {
  HIPPOCRYPT_CHECK(!model.config->is_encoder(), "only decoders are written");
  HIPPOCRYPT_TRY(const ModelConfig described, without_divisors(model.config, folder));
  std::vector<NamedTensor> tensors;
  std::deque<std::vector<float>> gains;  // tensors look into them
  const float offset = gain_offset(model.config);
  const auto add = [&](const std::string& name, const Shape& shape, const auto& values_in) {
    std::span<const float> values = values_in(model);
    if (offset != 0.0F && shape.size() == 1) {
      values = gains.emplace_back(values.begin(), values.end());
      for (float& gain : gains.back()) gain -= offset;
    }
    tensors.push_back({name, shape, values});
    return Status{};
  };
  HIPPOCRYPT_TRY_VOID(for_each_tensor(model.config, add));
  HIPPOCRYPT_TRY_VOID(write_shards(folder, std::move(tensors), options));
  const std::string config = render_hf_config(described, options.tokens, options.dtype);
  return write_file_atomically(folder / "config.json", as_bytes(config));
}

}  // namespace hippocrypt::model
