#include "model/source/open_model.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "model/core/model_fingerprint.hpp"
#include "model/files/gguf/gguf_file.hpp"
#include "model/files/gguf/gguf_model.hpp"
#include "model/files/hf_shards.hpp"
#include "model/files/model_place.hpp"
#include "model/files/ollama_store.hpp"
#include "model/files/open_weights.hpp"
#include "model/files/tensor_names.hpp"
#include "model/source/gguf_text.hpp"
#include "model/source/model_chat.hpp"
#include "model/tokenizer/chat.hpp"
#include "model/tokenizer/folder_tokenizer.hpp"
#include "model/tokenizer/tokenizer_gguf.hpp"

namespace hippocrypt::model {
namespace {

/// A model may have more rows than its tokenizer has tokens (padding). It may lack rows only for
/// added tokens, as when somebody has given [PAD] to the tokenizer alone: hardly any text has them,
/// and the model refuses their ids.
Status check_vocabulary(const std::string& name, const Tokenizer& tokenizer, std::size_t rows) {
  const std::size_t tokens = tokenizer.vocab_size();
  const auto count_beyond = [rows](const std::vector<TokenizerParts::Special>& added) {
    return std::count_if(added.begin(), added.end(),
                         [rows](const auto& token) { return token.id >= rows; });
  };
  const TokenizerParts& parts = tokenizer.parts();
  const auto added = count_beyond(parts.specials) + count_beyond(parts.added);
  if (tokens <= rows + static_cast<std::size_t>(added)) return {};
  return Error{Errc::mismatch, name + ": the tokenizer has " + std::to_string(tokens) +
                                   " tokens, but the model embeds only " + std::to_string(rows) +
                                   "; they belong to different models"};
}

/// The template that the model's conversations follow. A model of Ollama may have one of another
/// family than its file says; where both end messages alike, the file's says more.
Result<std::string> chat_template_of(const std::string& spec, const std::string& of_file) {
  const auto name = ollama_name(spec);
  if (!name) return of_file;
  HIPPOCRYPT_TRY(std::string own, read_ollama_template(*name, default_ollama_store()));
  const auto style = detect_chat_style(own), file_style = detect_chat_style(of_file);
  const bool is_new =
      style && (!file_style || end_of_turn(style->format) != end_of_turn(file_style->format));
  return is_new || of_file.empty() ? std::move(own) : of_file;
}

ModelText with_chat_style(ModelText text) {
  text.chat = chat_style_of(text);
  return text;
}

Result<ModelText> folder_text(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(auto tokenizer, read_folder_tokenizer(folder));
  HIPPOCRYPT_TRY(const auto special, load_special_token_ids(folder));
  HIPPOCRYPT_TRY(auto chat_template, read_chat_template(folder));
  return with_chat_style({std::move(tokenizer), special, std::move(chat_template)});
}

Result<ModelText> gguf_text(const std::string& spec, const GgufFile& file) {
  HIPPOCRYPT_TRY(GgufVocabulary vocabulary, read_gguf_vocabulary(file));
  HIPPOCRYPT_TRY(std::string chat_template, chat_template_of(spec, vocabulary.chat_template));
  const SpecialTokenIds special = special_tokens_of(vocabulary);
  HIPPOCRYPT_TRY(auto tokenizer, tokenizer_from_gguf(std::move(vocabulary), file.source()));
  return with_chat_style({std::move(tokenizer), special, std::move(chat_template)});
}

/// What is small comes first, so that its errors do not wait for the weights.
template <class Load>
Result<ModelBundle> open_bundle(const std::string& spec, Result<ModelText> text, const Load& load) {
  if (!text) return std::move(text).error();
  HIPPOCRYPT_TRY(auto model, load());
  HIPPOCRYPT_TRY_VOID(check_vocabulary(spec, text->tokenizer, model.config->vocab));
  return bundle_of(spec, std::move(model), std::move(text).value());
}

Result<ModelBundle> open_converted_bundle(const std::string& spec,
                                          const ConversionOptions& options) {
  // The loaders know more about what is wrong with a model than its configuration shows.
  const auto config = open_config(spec);
  if (!config || (*config)->is_foreign()) return open_model(spec);
  HIPPOCRYPT_TRY(ModelText text, open_model_text(spec));
  ModelBundle bundle = bundle_of(spec, {*config, {}, {}}, std::move(text));
  HIPPOCRYPT_TRY(bundle.converted,
                 open_converted_model(spec, *config, options, frame_of(bundle.tokenizer),
                                      bundle.model.client));
  return bundle;
}

}  // namespace

ModelBundle bundle_of(std::string name, Model model, ModelText text) {
  return {std::move(name),
          std::move(model),
          std::move(text.tokenizer),
          text.special,
          std::move(text.chat_template),
          std::move(text.chat)};
}

Result<ModelBundle> open_model(const std::string& spec, std::size_t layers) {
  if (layers > 0)
    return open_bundle(spec, open_model_text(spec),
                       [&] { return open_first_layers(spec, layers); });
  HIPPOCRYPT_TRY(const std::filesystem::path path, locate_model(spec));
  HIPPOCRYPT_TRY_VOID(check_model_place(path));
  if (!is_gguf_file(path)) {
    const auto config = open_config(spec);
    if (config && (*config)->is_foreign()) return needs_torch_engine(spec);
    return open_bundle(spec, folder_text(path), [&path] { return load_model_folder(path); });
  }
  HIPPOCRYPT_TRY(const GgufFile file, GgufFile::open(path));
  return open_bundle(spec, gguf_text(spec, file), [&file] { return load_gguf_model(file); });
}

Result<ModelBundle> open_hospital_model(const std::string& spec, const ConversionOptions& options) {
  if (!is_hospital_part(spec)) return open_converted_bundle(spec, options);
  HospitalPart part;
  const auto load = [&]() -> Result<Model> {
    HIPPOCRYPT_TRY(HospitalModel opened, load_hospital_part(spec));
    part = std::move(opened.part);
    return std::move(opened.model);
  };
  HIPPOCRYPT_TRY(auto bundle, open_bundle(spec, folder_text(spec), load));
  bundle.part = std::move(part);
  return bundle;
}

Result<ModelBundle> open_model_packed(const std::string& spec, const PackingOptions& options) {
  // The loaders know more about what is wrong with a model than its configuration shows.
  const auto config = open_first_config(spec, options.layers);
  if (!config || (*config)->is_foreign() || !gains_by_packing(*config) || is_hospital_part(spec))
    return open_model(spec, options.layers);
  HIPPOCRYPT_TRY(const std::filesystem::path path, locate_model(spec));
  HIPPOCRYPT_TRY(ModelText text, open_model_text(spec));
  HIPPOCRYPT_TRY(PackedModel packed,
                 open_packed_weights(path, *config, options, frame_of(text.tokenizer)));
  ModelBundle bundle = bundle_of(spec, {*config, {}, std::move(packed.client)}, std::move(text));
  bundle.packed = std::make_shared<const PackedWeights>(std::move(packed.weights));
  return bundle;
}

Hash256 model_fingerprint(const ModelBundle& bundle) {
  if (bundle.engine) return bundle.engine_weights.fingerprint;
  if (bundle.converted) return bundle.converted->part.weights;
  return bundle.packed ? bundle.packed->fingerprint : model_fingerprint(bundle.model, false);
}

Hash256 model_identity(const ModelBundle& bundle) {
  if (bundle.engine) return bundle.engine_weights.identity;
  if (bundle.converted) return bundle.converted->identity;
  if (bundle.packed) return bundle.packed->identity;
  return model_identity(model_fingerprint(bundle), bundle.model.client);
}

Result<ModelText> open_model_text(const std::string& spec) {
  HIPPOCRYPT_TRY(const std::filesystem::path path, locate_model(spec));
  HIPPOCRYPT_TRY_VOID(check_model_place(path));
  HIPPOCRYPT_TRY(const ModelConfig config, open_config(spec));
  const auto read = [&]() -> Result<ModelText> {
    if (!is_gguf_file(path)) return folder_text(path);
    HIPPOCRYPT_TRY(const GgufFile file, GgufFile::open(path));
    return gguf_text(spec, file);
  };
  HIPPOCRYPT_TRY(ModelText text, read());
  const Status fits = check_vocabulary(spec, text.tokenizer, config->vocab);
  if (fits) return text;
  if (config->is_encoder()) return fits.error();
  // The tokenizer may be right and config.json wrong, which only the weights can tell.
  if (const auto shards = HfShards::open(path, default_safetensors_limit_bytes)) {
    const std::array<std::uint64_t, 2> shape{config->vocab, config->hidden};
    HIPPOCRYPT_TRY_VOID(shards->expect(std::string{embedding_name}, shape));
  }
  return fits.error();
}

}  // namespace hippocrypt::model
