#include "model/tokenizer/folder_tokenizer.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/file.hpp"
#include "base/parse.hpp"
#include "model/files/mistaken_file.hpp"
#include "model/tokenizer/sentencepiece_file.hpp"
#include "model/tokenizer/tokenizer_components.hpp"
#include "model/tokenizer/tokenizer_gguf.hpp"
#include "model/tokenizer/tokenizer_json.hpp"
#include "model/tokenizer/vocabulary_files.hpp"

namespace hippocrypt::model {
namespace {

namespace fs = std::filesystem;

/// Gemma 3's file, with 6,000 added tokens, has 1.2 MB.
constexpr std::size_t max_tokenizer_config_bytes = std::size_t{1} << 21;

/// tokenizer_config.json; an empty object where there is no such file.
Result<JsonObject> read_tokenizer_config(const fs::path& folder) {
  const fs::path path = folder / "tokenizer_config.json";
  auto config = JsonObject::read(path, max_tokenizer_config_bytes);
  if (config || config.error().code != Errc::not_found) return config;
  return JsonObject::parse("{}", path.string());
}

/// Makes room for the added tokens behind the vocabulary of `count` tokens.
void place_added_tokens(std::size_t count, TokenizerParts& parts) {
  std::vector<bool> is_taken(count, true);
  for (const auto* tokens : {&parts.specials, &parts.added}) {
    for (const auto& token : *tokens) {
      if (token.id >= is_taken.size()) is_taken.resize(token.id + std::size_t{1});
      is_taken[token.id] = true;
    }
  }
  parts.tokens.resize(is_taken.size());
  parts.scores.resize(is_taken.size());
  for (const auto& token : parts.added) parts.tokens[token.id] = token.content;
  for (std::size_t id = count; id < is_taken.size(); ++id) {
    if (!is_taken[id]) parts.unused.push_back(static_cast<TokenId>(id));
  }
}

/// The tokens of added_tokens_decoder that SentencePiece's file does not have.
Status add_missing_tokens(const JsonObject& config, TokenizerParts& parts) {
  if (config.find("added_tokens_decoder") == nullptr) return {};
  HIPPOCRYPT_TRY(const JsonObject tokens, config.object("added_tokens_decoder"));
  const std::size_t count = parts.tokens.size();
  for (const auto& [key, value] : tokens.json().items()) {
    const auto id = parse_number<TokenId>(key);
    if (!id) return tokens.wrong(key, "a token's id");
    if (*id < count) continue;
    HIPPOCRYPT_TRY(const JsonObject token, JsonObject::of(value, tokens.source() + ": " + key));
    HIPPOCRYPT_TRY_VOID(add_token_entry(token, *id, parts));
  }
  place_added_tokens(count, parts);
  return {};
}

Result<TokenizerParts> read_parts(const fs::path& folder, const JsonObject& config) {
  const fs::path json = folder / "tokenizer.json", pieces = folder / "tokenizer.model";
  if (is_there(json) || !is_there(pieces)) {
    const auto text = read_text_file(json, max_tokenizer_json_bytes);
    if (text) return parse_tokenizer_json_parts(*text, json.string());
    if (text.error().code != Errc::not_found) return text.error();
    if (has_vocabulary_files(folder, config)) return read_vocabulary_files(folder, config);
    const Error missing = missing_file(json);
    return missing.with_detail(missing.detail +
                               "; download it from where the model is from, or write it with "
                               "transformers' save_pretrained");
  }
  HIPPOCRYPT_TRY(const std::string bytes, read_text_file(pieces, max_tokenizer_json_bytes));
  if (auto mistake = mistaken_content(bytes, pieces.string())) return *std::move(mistake);
  HIPPOCRYPT_TRY(GgufVocabulary vocabulary, parse_sentencepiece_file(bytes, pieces.string()));
  HIPPOCRYPT_TRY(TokenizerParts parts,
                 with_source(pieces.string(), tokenizer_parts_from_gguf(std::move(vocabulary))));
  HIPPOCRYPT_TRY_VOID(add_missing_tokens(config, parts));
  return parts;
}

/// The token that tokenizer_config.json calls BOS: a text, or an object with it.
std::optional<TokenId> bos_of(const JsonObject& config, const TokenizerParts& parts) {
  const Json* token = config.find("bos_token");
  if (token == nullptr) return parts.bos;
  const std::string content = content_of_token(*token);
  for (const auto& special : parts.specials) {
    if (content == special.content) return special.id;
  }
  return std::nullopt;
}

/// Puts BOS before texts, or takes it away, as tokenizer_config.json says.
void set_prefix(const JsonObject& config, TokenizerParts& parts) {
  // An encoder's head reads the first token of the frame, so that token always stays.
  if (config.find("cls_token") != nullptr && !parts.suffix.empty()) return;
  const Json* adds_bos = config.find("add_bos_token");
  if (adds_bos == nullptr || !adds_bos->is_boolean()) return;
  const auto bos = bos_of(config, parts);
  if (!bos) return;
  const auto there = std::find(parts.prefix.begin(), parts.prefix.end(), *bos);
  if (adds_bos->get<bool>() && there == parts.prefix.end()) {
    parts.prefix.insert(parts.prefix.begin(), *bos);
  } else if (!adds_bos->get<bool>() && there != parts.prefix.end()) {
    parts.prefix.erase(there);
  }
}

/// An encoder's additional special tokens, such as [entity], are markers that its users write into
/// their texts. Those of a decoder control it, and stay text.
void find_markers_in_text(const fs::path& folder, const JsonObject& config, TokenizerParts& parts) {
  if (parts.suffix.empty() || parts.kind == TokenizerKind::sentencepiece) return;
  const auto map = JsonObject::read(folder / "special_tokens_map.json", max_tokenizer_config_bytes);
  std::set<std::string> markers;
  for (const JsonObject* file : {&config, map ? &*map : &config}) {
    for (const char* key : {"additional_special_tokens", "extra_special_tokens"}) {
      const Json* list = file->find(key);
      if (list == nullptr || !list->is_array()) continue;
      for (const Json& token : *list) markers.insert(content_of_token(token));
    }
  }
  std::erase_if(parts.specials, [&](const TokenizerParts::Special& token) {
    const bool frames =
        std::ranges::count(parts.prefix, token.id) + std::ranges::count(parts.suffix, token.id) > 0;
    if (frames || token.id == parts.unknown || !markers.contains(token.content)) return false;
    parts.tokens.at(token.id) = parts.added.emplace_back(token).content;
    return true;
  });
}

void read_token_roles(const JsonObject& config, TokenizerParts& parts) {
  for (const char* role : {"bos_token", "eos_token", "pad_token", "unk_token", "sep_token"}) {
    if (config.json().contains(role))
      parts.token_roles[role] = content_of_token(config.json().at(role));
  }
}

}  // namespace

Result<Tokenizer> read_folder_tokenizer(const fs::path& folder) {
  HIPPOCRYPT_TRY(const JsonObject config, read_tokenizer_config(folder));
  HIPPOCRYPT_TRY(TokenizerParts parts, read_parts(folder, config));
  set_prefix(config, parts);
  read_token_roles(config, parts);
  find_markers_in_text(folder, config, parts);
  HIPPOCRYPT_TRY_VOID(apply_encoder_options(config, parts));
  return with_source(folder.string(), Tokenizer::create(std::move(parts)));
}

Result<std::string> read_chat_template(const fs::path& folder) {
  constexpr std::size_t max_bytes = std::size_t{1} << 20;
  if (is_there(folder / base_chat_template_file))
    return read_text_file(folder / base_chat_template_file, max_bytes);
  const auto jinja = read_text_file(folder / chat_template_file, max_bytes);
  if (!jinja && jinja.error().code != Errc::not_found) return jinja.error();
  if (jinja && !jinja->empty()) return *jinja;
  HIPPOCRYPT_TRY(const JsonObject config, read_tokenizer_config(folder));
  const Json* value = config.find("chat_template");
  if (value == nullptr || !value->is_array()) return config.text_or("chat_template", "");
  for (const Json& item : *value) {
    HIPPOCRYPT_TRY(const JsonObject named,
                   JsonObject::of(item, config.source() + ": chat_template"));
    HIPPOCRYPT_TRY(const std::string name, named.text("name"));
    if (name == "default") return named.text("template");
  }
  return std::string{};
}

}  // namespace hippocrypt::model
