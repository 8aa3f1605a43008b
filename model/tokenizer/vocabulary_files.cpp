#include "model/tokenizer/vocabulary_files.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "base/file.hpp"
#include "base/parse.hpp"
#include "base/utf8.hpp"
#include "model/files/mistaken_file.hpp"
#include "model/tokenizer/sentencepiece_file.hpp"
#include "model/tokenizer/tokenizer_json.hpp"
#include "model/tokenizer/white_space.hpp"

namespace hippocrypt::model {
namespace {

namespace fs = std::filesystem;

/// The vocab.txt of multilingual BERT has 1 MB.
constexpr std::size_t max_vocabulary_file_bytes = std::size_t{6} << 20;

/// Returns "Bert" for BertTokenizer and BertTokenizerFast; it is empty if no class is named.
std::string tokenizer_family(const JsonObject& config) {
  const auto name = config.text_or("tokenizer_class", "");
  return name ? name->substr(0, name->find("Tokenizer", 1)) : "";
}

bool may_be_bert(const JsonObject& config) {
  const std::string family = tokenizer_family(config);
  return family.empty() || family == "Bert" || family == "DistilBert" || family == "Electra";
}

bool has_vocab_txt(const fs::path& folder, const JsonObject& config) {
  return is_there(folder / "vocab.txt") && may_be_bert(config);
}

Result<std::string> read_vocabulary_text(const fs::path& path) {
  HIPPOCRYPT_TRY(std::string text, read_text_file(path, max_vocabulary_file_bytes));
  if (auto mistake = mistaken_content(text, path.string())) return *std::move(mistake);
  if (valid_utf8_prefix(text) != text.size()) {
    return Error{Errc::malformed, path.string() + ": is not UTF-8; download it again"};
  }
  if (text.starts_with("\uFEFF")) text.erase(0, 3);
  return text;
}

/// Returns the lines without the white space at their ends.
Result<std::vector<std::string>> read_vocabulary_lines(const fs::path& path) {
  HIPPOCRYPT_TRY(const std::string text, read_vocabulary_text(path));
  std::vector<std::string> lines;
  for (std::size_t at = 0; at < text.size();) {
    if (lines.size() == max_vocab_size) {
      return Error{Errc::limit_exceeded,
                   path.string() + ": has more than " + std::to_string(max_vocab_size) + " lines"};
    }
    const auto line = std::string_view{text}.substr(at, text.find('\n', at) - at);
    lines.emplace_back(line.substr(0, line.size() - white_space_suffix(line)));
    at += line.size() + 1;
  }
  return lines;
}

Result<JsonObject> read_optional_object(const fs::path& path) {
  if (!is_there(path)) return JsonObject::parse("{}", path.string());
  return JsonObject::read(path, std::size_t{1} << 20);
}

/// Returns tokenizer_family(), or else that of the model.
std::string family_in_folder(const fs::path& folder, const JsonObject& config) {
  if (std::string family = tokenizer_family(config); !family.empty()) return family;
  const auto model = read_optional_object(folder / "config.json");
  if (!model) return "";
  constexpr std::array<std::pair<const char*, const char*>, 4> families{
      {{"roberta", "Roberta"},
       {"longformer", "Longformer"},
       {"deberta-v2", "DebertaV2"},
       {"deberta", "Deberta"}}};
  const std::string classes =
      json_text(model->json().value("architectures", Json{}), JsonLayout::compact);
  for (const auto& [type, family] : families) {
    if (model->json().value("model_type", Json{}) == type ||
        classes.starts_with(std::string{"[\""} + family))
      return family;
  }
  return "";
}

bool is_byte_level_family(const std::string& family) {
  return family == "Roberta" || family == "Longformer" || family == "Deberta";
}

Result<Json> bert_description(const fs::path& path) {
  HIPPOCRYPT_TRY(const auto lines, read_vocabulary_lines(path));
  Json file = {{"normalizer", {{"type", "BertNormalizer"}}},
               {"pre_tokenizer", {{"type", "BertPreTokenizer"}}},
               {"post_processor", {{"type", "BertProcessing"}}},
               {"model", {{"type", "WordPiece"}, {"vocab", Json::object()}}}};
  Json& vocabulary = file["model"]["vocab"];
  for (std::size_t id = 0; id < lines.size(); ++id) vocabulary[lines[id]] = id;
  return file;
}

Result<Json> roberta_description(const fs::path& path) {
  Json file = {{"pre_tokenizer", {{"type", "ByteLevel"}, {"add_prefix_space", false}}},
               {"decoder", {{"type", "ByteLevel"}}},
               {"post_processor", {{"type", "RobertaProcessing"}, {"add_prefix_space", false}}}};
  HIPPOCRYPT_TRY(const std::string text, read_vocabulary_text(path));
  HIPPOCRYPT_TRY(file["model"]["vocab"], parse_json(text, path.string()));
  HIPPOCRYPT_TRY(auto merges, read_vocabulary_lines(path.parent_path() / "merges.txt"));
  std::erase_if(merges,
                [](const auto& line) { return line.empty() || line.starts_with("#version"); });
  file["model"]["merges"] = merges;
  return file;
}

/// Collects the added_tokens of a tokenizer.json.
struct AddedTokenList {
  std::map<std::string, Json> by_content;

  Status read(const fs::path& folder, const JsonObject& config) {
    HIPPOCRYPT_TRY(const JsonObject old, read_optional_object(folder / "added_tokens.json"));
    for (const auto& [content, id] : old.json().items()) {
      by_content[content] = {{"id", id}, {"content", content}};
    }
    if (config.find("added_tokens_decoder") == nullptr) return {};
    HIPPOCRYPT_TRY(const JsonObject tokens, config.object("added_tokens_decoder"));
    for (const auto& [key, token] : tokens.json().items()) {
      const auto id = parse_number<TokenId>(key);
      if (!id || !token.is_object()) return tokens.wrong(key, "a token under its id");
      (by_content[content_of_token(token)] = token)["id"] = *id;
    }
    return {};
  }

  /// Returns the token's id, or null if there is no such token.
  Json make_special(const std::string& content, const Json& vocabulary) {
    if (!by_content.contains(content)) {
      if (content.empty() || !vocabulary.contains(content)) return nullptr;
      by_content[content] = {{"id", vocabulary.at(content)}, {"content", content}};
    }
    by_content[content]["special"] = true;
    return by_content[content]["id"];
  }
};

/// Completes the description of the vocabulary at `path` with the special and added tokens.
Status describe_added_tokens(const fs::path& path, const JsonObject& config, Json& file) {
  struct Role {
    std::string name, of_bert, of_roberta;
  };
  const std::array<Role, 5> roles{{{"cls", "[CLS]", "<s>"},
                                   {"sep", "[SEP]", "</s>"},
                                   {"unk", "[UNK]", "<unk>"},
                                   {"pad", "[PAD]", "<pad>"},
                                   {"mask", "[MASK]", "<mask>"}}};
  HIPPOCRYPT_TRY(const auto map,
                 read_optional_object(path.parent_path() / "special_tokens_map.json"));
  const auto setting = [&](const std::string& key, const Json& otherwise) {
    const Json* value = config.find(key) != nullptr ? config.find(key) : map.find(key);
    return value != nullptr ? *value : otherwise;
  };
  AddedTokenList added;
  HIPPOCRYPT_TRY_VOID(added.read(path.parent_path(), config));
  const bool is_like_bert = file["post_processor"]["type"] == "BertProcessing";
  const Json& vocabulary = file["model"]["vocab"];
  for (const Role& role : roles) {
    const std::string& usual = is_like_bert ? role.of_bert : role.of_roberta;
    const std::string content = content_of_token(setting(role.name + "_token", usual));
    const Json id = added.make_special(content, vocabulary);
    if (role.name == "unk") file["model"]["unk_token"] = content;
    if (role.name != "cls" && role.name != "sep") continue;
    if (id.is_null()) {
      return Error{Errc::malformed, path.string() + ": the token " + shown(content) +
                                        " is missing; download the file again"};
    }
    file["post_processor"][role.name] = Json::array({content, id});
  }
  for (const Json& token : setting("additional_special_tokens", nullptr)) {
    added.make_special(content_of_token(token), vocabulary);
  }
  for (const auto& [content, token] : added.by_content) file["added_tokens"].push_back(token);
  return {};
}

Result<Json> unigram_description(const fs::path& path, const JsonObject& config,
                                 const GgufVocabulary& pieces) {
  Json file = {{"pre_tokenizer", {{"type", "Metaspace"}}},
               {"post_processor", {{"type", "BertProcessing"}}},
               {"model", {{"type", "Unigram"}, {"unk_id", pieces.unknown.value_or(0)}}}};
  Json scored = Json::array();
  for (std::size_t id = 0; id < pieces.tokens.size(); ++id) {
    file["model"]["vocab"][pieces.tokens[id]] = id;
    scored.push_back(Json::array({pieces.tokens[id], pieces.scores[id]}));
  }
  HIPPOCRYPT_TRY_VOID(describe_added_tokens(path, config, file));
  file["model"]["vocab"] = std::move(scored);
  return file;
}

Result<TokenizerParts> read_deberta_pieces(const fs::path& path, const JsonObject& config) {
  HIPPOCRYPT_TRY(const bool lowercases, config.flag_or("do_lower_case", false));
  HIPPOCRYPT_TRY(const bool splits, config.flag_or("split_by_punct", false));
  if (splits) return config.wrong("split_by_punct", "false, since true is not supported");
  HIPPOCRYPT_TRY(const std::string bytes, read_text_file(path, 2 * max_vocabulary_file_bytes));
  if (auto mistake = mistaken_content(bytes, path.string())) return *std::move(mistake);
  HIPPOCRYPT_TRY(UnigramFile unigram, parse_unigram_file(bytes, path.string()));
  HIPPOCRYPT_TRY(const Json file, unigram_description(path, config, unigram.vocabulary));
  HIPPOCRYPT_TRY(TokenizerParts parts,
                 parse_tokenizer_json_parts(json_text(file, JsonLayout::compact), path.string()));
  using Kind = NormalizerStep::Kind;
  std::vector<NormalizerStep>& steps = parts.pieces.normalizer;
  if (lowercases) steps.push_back({Kind::lowercase});
  if (!unigram.character_map.empty())
    steps.push_back({.kind = Kind::character_map, .content = std::move(unigram.character_map)});
  steps.push_back({Kind::strip_right});
  steps.push_back({.kind = Kind::replace_spaces, .content = " "});
  return parts;
}

}  // namespace

std::string content_of_token(const Json& token) {
  const Json content = token.is_object() ? token.value("content", Json{}) : token;
  return content.is_string() ? content.get<std::string>() : "";
}

bool has_vocabulary_files(const fs::path& folder, const JsonObject& config) {
  if (has_vocab_txt(folder, config)) return true;
  const std::string family = family_in_folder(folder, config);
  if (family == "DebertaV2") return is_there(folder / "spm.model");
  return is_byte_level_family(family) && is_there(folder / "vocab.json") &&
         is_there(folder / "merges.txt");
}

Result<TokenizerParts> read_vocabulary_files(const fs::path& folder, const JsonObject& config) {
  // The files become a tokenizer.json, so that one reader checks both.
  const bool is_bert = has_vocab_txt(folder, config);
  const std::string family = family_in_folder(folder, config);
  if (!is_bert && family == "DebertaV2") return read_deberta_pieces(folder / "spm.model", config);
  const fs::path path = folder / (is_bert ? "vocab.txt" : "vocab.json");
  HIPPOCRYPT_TRY(Json file, is_bert ? bert_description(path) : roberta_description(path));
  if (family == "Deberta") file["post_processor"] = {{"type", "BertProcessing"}};
  HIPPOCRYPT_TRY_VOID(describe_added_tokens(path, config, file));
  return parse_tokenizer_json_parts(json_text(file, JsonLayout::compact), path.string());
}

Status apply_encoder_options(const JsonObject& config, TokenizerParts& parts) {
  const std::string family = tokenizer_family(config);
  const bool is_framed = parts.trim != OffsetTrim::none && !parts.suffix.empty();
  if (is_byte_level_family(family) || (family.empty() && is_framed)) {
    HIPPOCRYPT_TRY(parts.adds_prefix_space,
                   config.flag_or("add_prefix_space", parts.adds_prefix_space));
  }
  for (NormalizerStep& step : parts.pieces.normalizer) {
    if (step.kind != NormalizerStep::Kind::bert || !may_be_bert(config)) continue;
    BertNormalization& bert = step.bert;
    HIPPOCRYPT_TRY(bert.lowercases, config.flag_or("do_lower_case", bert.lowercases));
    HIPPOCRYPT_TRY(bert.separates_chinese,
                   config.flag_or("tokenize_chinese_chars", bert.separates_chinese));
    if (config.find("strip_accents") == nullptr) continue;
    HIPPOCRYPT_TRY(bert.strips_accents, config.flag_or("strip_accents", false));
  }
  return {};
}

}  // namespace hippocrypt::model
