#include "model/tokenizer/tokenizer_components.hpp"

#include <array>
#include <utility>

#include "base/replace_all.hpp"
#include "model/tokenizer/chat.hpp"
#include "model/tokenizer/component_steps.hpp"
#include "model/tokenizer/piece_components.hpp"
#include "model/tokenizer/piece_spelling.hpp"

namespace hippocrypt::model {
namespace {

bool is_replacement(const JsonObject& component, std::string_view from, std::string_view to) {
  return type_of(component) == "Replace" && has_plain_pattern(component, from) &&
         component.text_or("content", "?").has_value() &&
         component.text_or("content", "?").value() == to;
}

Status check_model(const JsonObject& root, const JsonObject& bpe) {
  const Json* dropout = bpe.find("dropout");
  if (dropout != nullptr && *dropout != 0.0) {
    return unsupported_tokenizer(root.source(), "dropout");
  }
  for (const char* key : {"continuing_subword_prefix", "end_of_word_suffix"}) {
    HIPPOCRYPT_TRY(const std::string affix, bpe.text_or(key, ""));
    if (!affix.empty()) return unsupported_tokenizer(root.source(), key);
  }
  return {};
}

/// The expression with what publishers write differently, and what means the same, as in
/// published_regex().
std::string usual_spelling(std::string regex) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 5> spellings{{
      {"?+", "?"},  // what follows could not match what these give back
      {"++", "+"},
      {"'(?i:[sdmt]|ll|ve|re)", "(?i:'s|'t|'re|'ve|'m|'ll|'d)"},
      {"'(?:[sdmt]|ll|ve|re)", "'s|'t|'re|'ve|'m|'ll|'d"},
      {R"(|\s*[\r\n]|)", R"(|\s*[\r\n]+|)"},
  }};
  for (const auto& [other, usual] : spellings) regex = replace_all(regex, other, usual);
  return regex;
}

constexpr std::string_view single_digit = R"(\p{N})";

Result<SplitStep> read_split_step(const JsonObject& root, const JsonObject& step) {
  if (type_of(step) == "Digits") {
    HIPPOCRYPT_TRY(const bool is_single, step.flag_or("individual_digits", false));
    return SplitStep{std::string{single_digit} + (is_single ? "" : "+")};
  }
  if (type_of(step) != "Split") return unsupported_step(root, "pre_tokenizer", step);
  HIPPOCRYPT_TRY(std::string regex, regex_of(step));
  HIPPOCRYPT_TRY(const std::string behavior, step.text_or("behavior", "Isolated"));
  HIPPOCRYPT_TRY(const bool invert, step.flag_or("invert", false));
  if (behavior != (invert ? "Removed" : "Isolated")) {
    return unsupported_tokenizer(step.source(), "a Split with the behavior " + behavior);
  }
  return SplitStep{std::move(regex), invert};
}

/// Returns the built-in pattern that does what these steps do, and is faster.
std::optional<SplitPattern> known_pattern_of(std::span<const SplitStep> steps) {
  const std::string last = usual_spelling(steps.back().expression);
  if (steps.size() == 2 && steps.front() == SplitStep{std::string{single_digit}} &&
      last == published_regex(SplitPattern::gpt2))
    return SplitPattern::smollm;
  for (const auto known : {SplitPattern::gpt2, SplitPattern::llama3, SplitPattern::qwen2}) {
    if (steps.size() == 1 && last == published_regex(known)) return known;
  }
  return std::nullopt;
}

/// `spells_bytes`: the model itself does what the step ByteLevel does in older files.
Status read_pre_tokenizer(const JsonObject& root, bool spells_bytes, TokenizerParts& parts) {
  HIPPOCRYPT_TRY(auto steps, steps_of(root, "pre_tokenizer", "pretokenizers"));
  if (steps.empty()) {
    return unsupported_tokenizer(root.source(),
                                 "a byte-level BPE tokenizer without a pre_tokenizer");
  }
  const JsonObject last = steps.back();
  bool divides_as_gpt2 = false;
  if (!spells_bytes) {
    if (type_of(last) != "ByteLevel") return unsupported_step(root, "pre_tokenizer", last);
    HIPPOCRYPT_TRY(parts.adds_prefix_space, last.flag_or("add_prefix_space", true));
    if (parts.adds_prefix_space && steps.size() > 1) {
      return unsupported_tokenizer(last.source(), "add_prefix_space after another step");
    }
    HIPPOCRYPT_TRY(divides_as_gpt2, last.flag_or("use_regex", true));
    steps.pop_back();
  }
  for (const JsonObject& step : steps) {
    HIPPOCRYPT_TRY(parts.split_steps.emplace_back(), read_split_step(root, step));
  }
  if (divides_as_gpt2)
    parts.split_steps.push_back({std::string{published_regex(SplitPattern::gpt2)}});
  if (parts.split_steps.empty())
    return unsupported_tokenizer(last.source(), "use_regex false without a Split");
  if (const auto known = known_pattern_of(parts.split_steps)) {
    parts.split = *known;
    parts.split_steps.clear();
  }
  return {};
}

Status read_byte_level(const JsonObject& root, const JsonObject& bpe, TokenizerParts& parts) {
  HIPPOCRYPT_TRY(const auto normalizers, steps_of(root, "normalizer", "normalizers"));
  for (const JsonObject& normalizer : normalizers) {
    if (type_of(normalizer) != "NFC") return unsupported_step(root, "normalizer", normalizer);
    parts.normalize_nfc = true;
  }
  HIPPOCRYPT_TRY(const auto pieces, steps_of(root, "piece_normalizer", "normalizers"));
  if (!pieces.empty()) return unsupported_step(root, "piece_normalizer", pieces.front());
  HIPPOCRYPT_TRY(const bool spells_bytes, bpe.flag_or("byte_level", false));
  HIPPOCRYPT_TRY_VOID(read_pre_tokenizer(root, spells_bytes, parts));
  HIPPOCRYPT_TRY(const auto decoders, steps_of(root, "decoder", "decoders"));
  if (decoders.empty())
    return unsupported_tokenizer(root.source(), "a tokenizer without a decoder");
  for (const JsonObject& decoder : decoders) {
    if (type_of(decoder) != "ByteLevel") return unsupported_step(root, "decoder", decoder);
  }
  return {};
}

/// Metaspace as a pre_tokenizer, or since version 2.0 of the file as a piece_normalizer, which has
/// other keys and never splits.
Result<DummyPrefix> read_metaspace(const JsonObject& metaspace, bool is_piece_normalizer) {
  HIPPOCRYPT_TRY(const std::string replacement,
                 metaspace.text_or("replacement", std::string{visible_space}));
  HIPPOCRYPT_TRY(const bool splits, metaspace.flag_or("split", !is_piece_normalizer));
  HIPPOCRYPT_TRY(const std::string scheme,
                 metaspace.text_or(is_piece_normalizer ? "prepend" : "prepend_scheme", "always"));
  HIPPOCRYPT_TRY(const std::string spaces, metaspace.text_or("whitespace_match", "only_space"));
  if (replacement != visible_space || splits) {
    return unsupported_tokenizer(metaspace.source(), "Metaspace that splits, or is not U+2581,");
  }
  if (spaces != "only_space") {
    return unsupported_tokenizer(metaspace.source(), "the whitespace_match " + spaces);
  }
  if (scheme == "always") return DummyPrefix::every_stretch_without;
  if (scheme == "first") return DummyPrefix::start_without;
  if (scheme == "never") return DummyPrefix::none;
  return unsupported_tokenizer(metaspace.source(), "the prepend_scheme " + scheme);
}

Result<DummyPrefix> read_dummy_prefix(const JsonObject& root) {
  HIPPOCRYPT_TRY(const auto normalizers, steps_of(root, "normalizer", "normalizers"));
  HIPPOCRYPT_TRY(const auto splits, steps_of(root, "pre_tokenizer", "pretokenizers"));
  HIPPOCRYPT_TRY(const auto pieces, steps_of(root, "piece_normalizer", "normalizers"));
  if (!pieces.empty()) {
    if (pieces.size() > 1 || type_of(pieces[0]) != "Metaspace") {
      return unsupported_step(root, "piece_normalizer", pieces.back());
    }
    if (!normalizers.empty()) return unsupported_step(root, "normalizer", normalizers[0]);
    if (!splits.empty()) return unsupported_step(root, "pre_tokenizer", splits[0]);
    return read_metaspace(pieces[0], true);
  }
  if (normalizers.empty()) {
    if (splits.size() == 1 && type_of(splits[0]) == "Metaspace") {
      return read_metaspace(splits[0], false);
    }
    return unsupported_tokenizer(root.source(), "byte_fallback without Metaspace or a normalizer");
  }
  // Gemma's file also splits at spaces, of which the normalizer leaves none.
  if (!splits.empty() && (type_of(splits[0]) != "Split" || !has_plain_pattern(splits[0], " "))) {
    return unsupported_step(root, "pre_tokenizer", splits[0]);
  }
  bool prepends = false, replaces = false;
  for (const JsonObject& normalizer : normalizers) {
    if (type_of(normalizer) == "Prepend" && !prepends && !replaces) {
      HIPPOCRYPT_TRY(const std::string text, normalizer.text("prepend"));
      if (text != visible_space) return unsupported_step(root, "normalizer", normalizer);
      prepends = true;
    } else if (is_replacement(normalizer, " ", visible_space)) {
      replaces = true;
    } else {
      return unsupported_step(root, "normalizer", normalizer);
    }
  }
  if (!replaces) return unsupported_step(root, "normalizer", normalizers.front());
  return prepends ? DummyPrefix::every_stretch : DummyPrefix::none;
}

Status check_sentencepiece_decoder(const JsonObject& root, bool has_prefix) {
  HIPPOCRYPT_TRY(const auto decoders, steps_of(root, "decoder", "decoders"));
  bool strips = false;
  std::vector<std::string> kinds;
  for (const JsonObject& decoder : decoders) {
    kinds.push_back(type_of(decoder));
    if (kinds.back() == "Replace" && !is_replacement(decoder, visible_space, " ")) {
      return unsupported_step(root, "decoder", decoder);
    }
    if (kinds.back() != "Strip") continue;
    HIPPOCRYPT_TRY(const std::string what, decoder.text("content"));
    HIPPOCRYPT_TRY(const std::uint64_t start, decoder.unsigned_or("start", 0));
    HIPPOCRYPT_TRY(const std::uint64_t stop, decoder.unsigned_or("stop", 0));
    if (what != " " || start != 1 || stop != 0) return unsupported_step(root, "decoder", decoder);
    strips = true;
    kinds.pop_back();
  }
  if (kinds != std::vector<std::string>{"Replace", "ByteFallback", "Fuse"} ||
      strips != has_prefix) {
    return unsupported_tokenizer(root.source(),
                                 "a decoder other than Replace, ByteFallback, Fuse and, with a "
                                 "prefix, Strip");
  }
  return {};
}

Status add_ids(const JsonObject& holder, std::vector<TokenId>& out) {
  HIPPOCRYPT_TRY(const Json* ids, holder.require("ids"));
  if (!ids->is_array()) return holder.wrong("ids", "a list");
  for (const Json& id : *ids) {
    if (!id.is_number_unsigned() || id.get<std::uint64_t>() >= max_vocab_size) {
      return holder.wrong("ids", "ids below " + std::to_string(max_vocab_size));
    }
    out.push_back(id.get<TokenId>());
  }
  return {};
}

/// The ids of the special token `name`: those that the processor lists, or else that of the added
/// token.
Status add_named(const JsonObject& root, const JsonObject& processor, const std::string& name,
                 std::vector<TokenId>& out) {
  if (processor.find("special_tokens") != nullptr) {
    HIPPOCRYPT_TRY(const JsonObject names, processor.object("special_tokens"));
    HIPPOCRYPT_TRY(const JsonObject token, names.object(name));
    return add_ids(token, out);
  }
  const Json* added = root.find("added_tokens");
  if (added != nullptr && added->is_array()) {
    for (const Json& item : *added) {
      HIPPOCRYPT_TRY(const JsonObject token, JsonObject::of(item, root.source()));
      HIPPOCRYPT_TRY(const std::string content, token.text_or("content", ""));
      if (content != name) continue;
      HIPPOCRYPT_TRY(const std::uint64_t id, token.unsigned_value("id"));
      if (id < max_vocab_size) out.push_back(static_cast<TokenId>(id));
      return {};
    }
  }
  return processor.wrong("single", "of special_tokens or added_tokens, but " + name + " is not");
}

/// The ids round the text in a TemplateProcessing. Version 2.0 of the file has "seq" and "ids"
/// where older ones have "Sequence" and "SpecialToken".
Status read_template(const JsonObject& root, const JsonObject& processor, TokenizerParts& parts) {
  HIPPOCRYPT_TRY(const Json* single, processor.require("single"));
  if (!single->is_array()) return processor.wrong("single", "a list");
  bool after_text = false;
  for (const Json& item : *single) {
    HIPPOCRYPT_TRY(const JsonObject piece, JsonObject::of(item, processor.source() + ": single"));
    if (piece.find("Sequence") != nullptr || piece.find("seq") != nullptr) {
      if (after_text) return unsupported_tokenizer(processor.source(), "a text twice");
      after_text = true;
      continue;
    }
    std::vector<TokenId>& out = after_text ? parts.suffix : parts.prefix;
    if (piece.find("ids") != nullptr) {
      HIPPOCRYPT_TRY_VOID(add_ids(piece, out));
      continue;
    }
    HIPPOCRYPT_TRY(const JsonObject special, piece.object("SpecialToken"));
    HIPPOCRYPT_TRY(const std::string name, special.text("id"));
    HIPPOCRYPT_TRY_VOID(add_named(root, processor, name, out));
  }
  if (!after_text) return processor.wrong("single", "a list with a Sequence");
  return {};
}

/// Reads "cls" or "sep" of a BertProcessing or a RobertaProcessing.
Status add_framing_token(const JsonObject& processor, const char* key, std::vector<TokenId>& out) {
  HIPPOCRYPT_TRY(const Json* token, processor.require(key));
  if (!token->is_array() || token->size() != 2 || !token->back().is_number_unsigned() ||
      token->back().get<std::uint64_t>() >= max_vocab_size) {
    return processor.wrong(key, "a token and its id");
  }
  out.push_back(token->back().get<TokenId>());
  return {};
}

/// Sets the prefix, the suffix and how offsets are trimmed.
Status read_post_processor(const JsonObject& root, TokenizerParts& parts) {
  HIPPOCRYPT_TRY(const auto processors, steps_of(root, "post_processor", "processors"));
  for (const JsonObject& processor : processors) {
    const std::string type = type_of(processor);
    if (type == "ByteLevel" || type == "RobertaProcessing") {
      HIPPOCRYPT_TRY(const bool trims, processor.flag_or("trim_offsets", true));
      HIPPOCRYPT_TRY(const bool keeps_first, processor.flag_or("add_prefix_space", true));
      if (trims) parts.trim = keeps_first ? OffsetTrim::all_but_first : OffsetTrim::all;
    }
    const bool is_first = parts.prefix.empty() && parts.suffix.empty();
    if (is_first && type == "TemplateProcessing") {
      HIPPOCRYPT_TRY_VOID(read_template(root, processor, parts));
    } else if (is_first && (type == "BertProcessing" || type == "RobertaProcessing")) {
      HIPPOCRYPT_TRY_VOID(add_framing_token(processor, "cls", parts.prefix));
      HIPPOCRYPT_TRY_VOID(add_framing_token(processor, "sep", parts.suffix));
    } else if (type != "ByteLevel") {
      return unsupported_step(root, "post_processor", processor);
    }
  }
  return {};
}

/// Early files, such as those of GPT-2, BERT and XLM-R, name no type, so their keys tell it.
Result<std::string> tokenizer_model_type(const JsonObject& model) {
  if (model.find("merges") != nullptr) return model.text_or("type", "BPE");
  if (model.find("unk_id") != nullptr) return model.text_or("type", "Unigram");
  if (model.find("max_input_chars_per_word") != nullptr) return model.text_or("type", "WordPiece");
  return model.text("type");
}

Status read_bpe(const JsonObject& root, const JsonObject& bpe, TokenizerParts& parts) {
  HIPPOCRYPT_TRY_VOID(check_model(root, bpe));
  HIPPOCRYPT_TRY(const bool falls_back, bpe.flag_or("byte_fallback", false));
  HIPPOCRYPT_TRY(parts.ignore_merges, bpe.flag_or("ignore_merges", false));
  if (falls_back) {
    parts.kind = TokenizerKind::sentencepiece;
    if (parts.ignore_merges) {
      return unsupported_tokenizer(root.source(), "byte_fallback with ignore_merges");
    }
    HIPPOCRYPT_TRY(parts.dummy_prefix, read_dummy_prefix(root));
    HIPPOCRYPT_TRY_VOID(check_sentencepiece_decoder(root, parts.dummy_prefix != DummyPrefix::none));
  } else if (const Json* split = root.find("pre_tokenizer");
             split != nullptr &&
             json_text(*split, JsonLayout::compact).find("\"Metaspace\"") != std::string::npos) {
    return unsupported_tokenizer(root.source(), "SentencePiece BPE without byte fallback");
  } else {
    HIPPOCRYPT_TRY_VOID(read_byte_level(root, bpe, parts));
  }
  return {};
}

}  // namespace

Status read_components(const JsonObject& root, TokenizerParts& parts) {
  if (root.find("model") == nullptr) {
    return unsupported_tokenizer(root.source(), "a tokenizer without a model");
  }
  HIPPOCRYPT_TRY(const JsonObject model, root.object("model"));
  HIPPOCRYPT_TRY(const std::string type, tokenizer_model_type(model));
  if (type == "BPE") {
    HIPPOCRYPT_TRY_VOID(read_bpe(root, model, parts));
  } else if (type == "WordPiece" || type == "Unigram") {
    parts.kind = type == "Unigram" ? TokenizerKind::unigram : TokenizerKind::wordpiece;
    HIPPOCRYPT_TRY(parts.pieces, read_piece_settings(root, model));
  } else {
    return unsupported_tokenizer(root.source(), "the model " + type);
  }
  return read_post_processor(root, parts);
}

Status add_token_entry(const JsonObject& token, std::uint64_t id, TokenizerParts& parts) {
  if (id >= max_vocab_size) {
    return token.wrong("id", "an id below " + std::to_string(max_vocab_size));
  }
  TokenizerParts::Special added{static_cast<TokenId>(id), {}};
  HIPPOCRYPT_TRY(added.content, token.text("content"));
  HIPPOCRYPT_TRY(const bool is_word, token.flag_or("single_word", false));
  if (is_word) {
    return unsupported_tokenizer(token.source(), "single_word of the added token " + added.content);
  }
  HIPPOCRYPT_TRY(added.strips_left, token.flag_or("lstrip", false));
  HIPPOCRYPT_TRY(added.strips_right, token.flag_or("rstrip", false));
  HIPPOCRYPT_TRY(const bool special, token.flag_or("special", false));
  HIPPOCRYPT_TRY(added.normalized, token.flag_or("normalized", !special));
  const bool is_special = special || is_turn_marker(added.content);
  (is_special ? parts.specials : parts.added).push_back(std::move(added));
  return {};
}

Error unsupported_tokenizer(const std::string& source, const std::string& what) {
  return Error{Errc::unsupported,
               source + ": " + what +
                   " is not supported; supported are byte-level BPE, "
                   "SentencePiece BPE with byte fallback, WordPiece and Unigram"};
}

}  // namespace hippocrypt::model
