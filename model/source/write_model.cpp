#include "model/source/write_model.hpp"

#include <array>
#include <optional>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "model/files/encoder_head.hpp"
#include "model/files/encoder_merge.hpp"
#include "model/files/gguf/gguf_file.hpp"
#include "model/files/head_adapter.hpp"
#include "model/files/json.hpp"
#include "model/files/ollama_store.hpp"
#include "model/files/open_weights.hpp"
#include "model/source/gguf_description.hpp"
#include "model/tokenizer/folder_tokenizer.hpp"
#include "model/tokenizer/tokenizer_json.hpp"

namespace hippocrypt::model {
namespace {

constexpr const char* config_name = "config.json";
constexpr const char* tokenizer_name = "tokenizer.json";
constexpr const char* tokenizer_config_name = "tokenizer_config.json";
constexpr const char* generation_name = "generation_config.json";
/// What other software looks for beside the weights, besides config.json.
constexpr std::array<const char*, 14> text_files = {tokenizer_name,
                                                    tokenizer_config_name,
                                                    "special_tokens_map.json",
                                                    "tokenizer.model",
                                                    generation_name,
                                                    chat_template_file,
                                                    "chat_template.json",
                                                    "added_tokens.json",
                                                    "vocab.json",
                                                    "merges.txt",
                                                    "vocab.txt",
                                                    "sentencepiece.bpe.model",
                                                    "spm.model",
                                                    base_chat_template_file};

/// Where a bundle came from.
struct Source {
  std::filesystem::path path;
  std::optional<GgufFile> gguf;  ///< nothing where it is a folder
};

Result<Source> open_source(const ModelBundle& bundle) {
  HIPPOCRYPT_TRY(std::filesystem::path path, locate_model(bundle.name));
  if (!is_gguf_file(path)) return Source{std::move(path), {}};
  HIPPOCRYPT_TRY(GgufFile file, GgufFile::open(path));
  return Source{std::move(path), std::move(file)};
}

Result<ModelBundle> open_without_weights(const std::string& spec) {
  HIPPOCRYPT_TRY(const ModelConfig config, open_config(spec));
  HIPPOCRYPT_TRY(ModelText text, open_model_text(spec));
  return ModelBundle{spec, {config, {}, {}}, std::move(text.tokenizer), text.special, {}};
}

/// The names of the files that were there to copy.
Result<std::vector<std::string>> copy_text_files(const std::filesystem::path& from,
                                                 const std::filesystem::path& to) {
  std::vector<std::string> copied;
  for (const char* name : text_files) {
    if (!has_file(from, name)) continue;
    HIPPOCRYPT_TRY(const Bytes bytes, read_file(from / name, max_tokenizer_json_bytes));
    HIPPOCRYPT_TRY_VOID(write_file_atomically(to / name, bytes));
    copied.emplace_back(name);
  }
  return copied;
}

Status write_json(const Json& json, const std::filesystem::path& path) {
  return write_file_atomically(path, as_bytes(json_text(json)));
}

Result<Json> read_json(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const std::string text, read_text_file(path, max_config_json_bytes));
  return parse_json(text, path.string());
}

/// How Ollama generates with the model; an empty object for models from elsewhere.
Result<Json> ollama_parameters(const std::string& spec) {
  const auto name = ollama_name(spec);
  if (!name) return Json::object();
  HIPPOCRYPT_TRY(const std::string text, read_ollama_parameters(*name, default_ollama_store()));
  return text.empty() ? Result{Json::object()} : parse_json(text, spec + ": its parameters");
}

/// The text files of a model from a GGUF file, made from its vocabulary and metadata.
Result<std::vector<std::string>> write_gguf_texts(const ModelBundle& bundle, const GgufFile& file,
                                                  const std::filesystem::path& out) {
  HIPPOCRYPT_TRY(const Json config, read_json(out / config_name));
  const std::size_t context = config.value("max_position_embeddings", std::size_t{0});
  HIPPOCRYPT_TRY(const Json of_ollama, ollama_parameters(bundle.name));
  HIPPOCRYPT_TRY(const JsonObject parameters,
                 JsonObject::of(of_ollama, bundle.name + ": its parameters"));
  HIPPOCRYPT_TRY(const Json generation, generation_config_of(bundle, file.metadata(), parameters));
  HIPPOCRYPT_TRY_VOID(write_tokenizer_json(bundle.tokenizer, out / tokenizer_name));
  HIPPOCRYPT_TRY_VOID(
      write_json(tokenizer_config_of(bundle, context), out / tokenizer_config_name));
  HIPPOCRYPT_TRY_VOID(write_json(generation, out / generation_name));
  return std::vector<std::string>{tokenizer_name, tokenizer_config_name, generation_name};
}

Result<std::vector<std::string>> write_text_files(const ModelBundle& bundle, const Source& source,
                                                  const std::filesystem::path& out) {
  for (const char* name : text_files) {  // of a model that was written here before
    std::error_code ignored;
    std::filesystem::remove(out / name, ignored);
  }
  return source.gguf ? write_gguf_texts(bundle, *source.gguf, out)
                     : copy_text_files(source.path, out);
}

/// The source's own config.json, if its keys are those of a language model alone (a model with
/// images keeps them in text_config), with what may have changed.
Result<Json> kept_config(const std::filesystem::path& folder, const Json& made) {
  HIPPOCRYPT_TRY(Json config, read_json(folder / config_name));
  if (config.contains("text_config") || !config.contains("hidden_size")) return made;
  const char* dtype = config.contains("dtype") ? "dtype" : "torch_dtype";
  config[dtype] = made.at("torch_dtype");
  config["tie_word_embeddings"] = made.at("tie_word_embeddings");
  config.erase("auto_map");  // names Python files, which are not copied
  return config;
}

/// The config.json in `out` was made from the shape alone; other software also needs what the
/// source says of the family, the whole context and the sliding window.
Status complete_config(const Source& source, const std::filesystem::path& out) {
  HIPPOCRYPT_TRY(const Json made, read_json(out / config_name));
  HIPPOCRYPT_TRY(const Json config, source.gguf ? with_gguf_facts(made, source.gguf->metadata())
                                                : kept_config(source.path, made));
  return write_json(config, out / config_name);
}

Status check_other_folder(const Source& source, const std::filesystem::path& out) {
  std::error_code ignored;
  if (std::filesystem::equivalent(source.path, out, ignored)) {
    return Error{Errc::invalid_config,
                 out.string() + ": is the folder that the model comes from; write to another"};
  }
  return {};
}

}  // namespace

Result<std::vector<std::string>> write_model(const ModelBundle& bundle,
                                             const std::filesystem::path& out,
                                             SaveModelOptions options) {
  HIPPOCRYPT_TRY(const Source source, open_source(bundle));
  HIPPOCRYPT_TRY_VOID(check_other_folder(source, out));
  options.tokens = bundle.special;
  HIPPOCRYPT_TRY_VOID(save_model_folder(bundle.model, out, options));
  HIPPOCRYPT_TRY_VOID(complete_config(source, out));
  HIPPOCRYPT_TRY_VOID(write_head_description({}, out));
  return write_text_files(bundle, source, out);
}

Result<std::vector<std::string>> write_merged_encoder(const std::string& spec,
                                                      const LoraAdapter& adapter,
                                                      const std::filesystem::path& out,
                                                      const SaveModelOptions& options) {
  // Opening checks all tensors and the tokenizer. The weights are then read under their own names.
  HIPPOCRYPT_TRY(ModelBundle bundle, adapter.config().model().is_foreign()
                                         ? open_without_weights(spec)
                                         : open_model(spec, adapter.blocks()));
  bundle.model.base = {};
  bundle.model.client = {};
  HIPPOCRYPT_TRY(const Source source, open_source(bundle));
  HIPPOCRYPT_TRY_VOID(check_other_folder(source, out));
  HIPPOCRYPT_TRY_VOID(save_merged_encoder(source.path, adapter, out, options));
  return write_text_files(bundle, source, out);
}

Result<std::vector<std::string>> write_hospital_part(const ModelBundle& bundle,
                                                     const HospitalPart& part,
                                                     const std::filesystem::path& out) {
  HIPPOCRYPT_TRY(const Source source, open_source(bundle));
  HIPPOCRYPT_TRY_VOID(
      save_hospital_part(bundle.model.config, bundle.model.client, part, bundle.special, out));
  HIPPOCRYPT_TRY(const auto merged_head, read_head_description(source.path));
  HIPPOCRYPT_TRY_VOID(write_head_description(merged_head, out));
  if (bundle.model.config->is_encoder()) {
    HIPPOCRYPT_TRY_VOID(copy_classifier_head(source.path, out));
    HIPPOCRYPT_TRY(const Json config, read_json(source.path / config_name));
    HIPPOCRYPT_TRY_VOID(write_json(config, out / config_name));
  }
  return write_text_files(bundle, source, out);
}

}  // namespace hippocrypt::model
