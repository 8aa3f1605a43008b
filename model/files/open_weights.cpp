#include "model/files/open_weights.hpp"

#include <optional>
#include <utility>

#include "base/file.hpp"
#include "model/core/model_fingerprint.hpp"
#include "model/files/gguf/gguf_model.hpp"
#include "model/files/hf_model.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/model_place.hpp"
#include "model/files/ollama_store.hpp"

namespace hippocrypt::model {

Result<std::filesystem::path> locate_model(const std::string& spec) {
  if (const auto name = ollama_name(spec); name.has_value()) {
    return find_ollama_model(*name, default_ollama_store());
  }
  HIPPOCRYPT_TRY(std::filesystem::path path, resolve_hub_model(spec, spec));
  if (is_hub_name(spec) && !is_there(path)) HIPPOCRYPT_TRY_VOID(check_model_place(path));
  return path;
}

Result<Model> open_weights(const std::string& spec, const BlockSink& sink) {
  HIPPOCRYPT_TRY(const std::filesystem::path path, locate_model(spec));
  HIPPOCRYPT_TRY_VOID(check_model_place(path));
  if (is_gguf_file(path)) return load_gguf_model(path, default_gguf_limit_bytes, 2, sink);
  return load_model_folder(path, default_safetensors_limit_bytes, sink);
}

Result<Hash256> open_fingerprint(const std::string& spec, bool with_head) {
  std::optional<ModelFingerprint> hash;
  const auto sink = [&](Model& model, std::uint32_t block) {
    if (!hash) hash.emplace(model.config, model.config->blocks);
    hash->add(std::exchange(model.base.blocks[block], {}));
    return Status{};
  };
  HIPPOCRYPT_TRY(const Model rest, open_weights(spec, sink));
  HIPPOCRYPT_CHECK(hash.has_value());  // a model has a block
  return hash->finish(with_head ? rest.client.output_head() : Matrix{});
}

Result<ModelConfig> open_config(const std::string& spec) {
  HIPPOCRYPT_TRY(const std::filesystem::path path, locate_model(spec));
  HIPPOCRYPT_TRY_VOID(check_model_place(path));
  return is_gguf_file(path) ? load_gguf_config(path) : load_folder_config(path);
}

}  // namespace hippocrypt::model
