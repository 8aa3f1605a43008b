#include "model/files/open_weights.hpp"

#include <optional>
#include <utility>

#include "base/file.hpp"
#include "base/shipped_folder.hpp"
#include "model/core/encoder_family.hpp"
#include "model/core/model_fingerprint.hpp"
#include "model/files/encoder_model.hpp"
#include "model/files/foreign_model.hpp"
#include "model/files/gguf/gguf_model.hpp"
#include "model/files/hf_model.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/model_place.hpp"
#include "model/files/ollama_store.hpp"

namespace hippocrypt::model {

bool is_reserved_model_name(std::string_view spec) {
  return spec == no_encoder || ollama_name(spec);
}

Result<std::filesystem::path> locate_model(const std::string& spec) {
  if (spec == no_encoder) return shipped_folder() / "data/no_encoder";
  if (const auto name = ollama_name(spec); name.has_value()) {
    return find_ollama_model(*name, default_ollama_store());
  }
  HIPPOCRYPT_TRY(std::filesystem::path path, resolve_hub_model(spec, spec));
  if (is_hub_name(spec) && !is_there(path)) HIPPOCRYPT_TRY_VOID(check_model_place(path));
  // Early sentence-transformers keep the encoder in a folder of its own.
  if (is_there(path / "0_Transformer/config.json")) path /= "0_Transformer";
  return path;
}

Result<Model> open_weights(const std::string& spec, const BlockSink& sink) {
  HIPPOCRYPT_TRY(const std::filesystem::path path, locate_model(spec));
  HIPPOCRYPT_TRY_VOID(check_model_place(path));
  if (!is_gguf_file(path)) return load_model_folder(path, default_safetensors_limit_bytes, sink);
  HIPPOCRYPT_TRY(const GgufFile file, GgufFile::open(path));
  return load_gguf_model(file, 2, sink);
}

Result<ModelConfig> open_first_config(const std::string& spec, std::size_t layers) {
  HIPPOCRYPT_TRY(ModelConfig config, open_config(spec));
  if (layers == 0) return config;
  if (config->is_encoder()) return first_layers(config, layers);
  return Error{Errc::unsupported,
               spec + " is a decoder, which needs all its layers; open it whole"};
}

Result<Model> open_first_layers(const std::string& spec, std::size_t layers,
                                const BlockSink& sink) {
  if (layers == 0) return open_weights(spec, sink);
  HIPPOCRYPT_TRY(const ModelConfig config, open_first_config(spec, layers));
  HIPPOCRYPT_TRY(const std::filesystem::path folder, locate_model(spec));
  return load_encoder(folder, config, sink);
}

bool is_encoder(const std::string& spec) {
  const auto path = locate_model(spec);
  if (spec.empty() || !path) return false;
  const auto config = load_folder_config(*path);
  return config && (*config)->is_encoder();
}

Status expect_decoder(const std::string& spec, std::string_view work) {
  if (!is_encoder(spec)) return {};
  return Error{Errc::unsupported,
               hub_name_of(spec).value_or(spec) + " is an encoder, which cannot " +
                   std::string{work} +
                   "; use a fine-tuned encoder with `hippocrypt extract` or `hippocrypt classify`, "
                   "or choose a decoder such as HuggingFaceTB/SmolLM2-135M"};
}

namespace {

/// Returns the fingerprint, and the weights that are in no layer.
Result<std::pair<Hash256, ClientWeights>> hash_layers(const std::string& spec, bool with_head,
                                                      std::size_t layers = 0) {
  std::optional<ModelFingerprint> hash;
  const auto sink = [&](Model& model, std::uint32_t block) {
    if (!hash) hash.emplace(model.config, model.config->blocks);
    hash->add(std::exchange(model.base.blocks[block], {}));
    return Status{};
  };
  HIPPOCRYPT_TRY(Model rest, open_first_layers(spec, layers, sink));
  HIPPOCRYPT_CHECK(hash.has_value());  // a model has a block
  const Hash256 fingerprint = hash->finish(with_head ? rest.client.output_head() : Matrix{});
  return std::pair{fingerprint, std::move(rest.client)};
}

}  // namespace

Result<Hash256> open_fingerprint(const std::string& spec, bool with_head) {
  HIPPOCRYPT_TRY(const auto read, hash_layers(spec, with_head));
  return read.first;
}

Result<WeightHashes> hash_weights(const std::string& spec, std::size_t layers) {
  const auto read = hash_layers(spec, false, layers);
  if (read) return WeightHashes{read->first, model_identity(read->first, read->second)};
  if (read.error().code != Errc::unsupported) return read.error();
  HIPPOCRYPT_TRY(const std::filesystem::path path, locate_model(spec));
  HIPPOCRYPT_TRY(const Hash256 files, hash_model_files(path));
  return WeightHashes{files, files};
}

Result<ModelConfig> open_config(const std::string& spec) {
  HIPPOCRYPT_TRY(const std::filesystem::path path, locate_model(spec));
  HIPPOCRYPT_TRY_VOID(check_model_place(path));
  if (is_gguf_file(path)) return load_gguf_config(path);
  auto own = load_folder_config(path);
  if (own || own.error().code != Errc::unsupported) return own;
  auto foreign = load_foreign_config(path);
  return foreign ? std::move(foreign) : std::move(own);
}

Error needs_torch_engine(const std::string& spec) {
  const auto path = locate_model(spec);
  if (!path) return path.error();
  const auto own = load_folder_config(*path);
  if (own && (*own)->is_foreign()) {
    return {Errc::unsupported,
            hub_name_of(spec).value_or(spec) +
                ": the built-in engine and the blind server lack this family of encoders; use the "
                "PyTorch engine (--engine torch, or engine.type = \"torch\")"};
  }
  return {Errc::unsupported,
          (own ? spec + " has changed; try again" : own.error().detail) +
              ", or the PyTorch engine (--engine torch, or engine.type = \"torch\")"};
}

}  // namespace hippocrypt::model
