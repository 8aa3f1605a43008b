#include "model/files/hf_config.hpp"

#include <algorithm>
#include <array>

#include "model/files/encoder_config.hpp"
#include "model/files/hf_family_keys.hpp"
#include "model/files/hf_rope.hpp"
#include "model/files/json.hpp"
#include "model/files/model_family.hpp"
#include "model/files/vision_family.hpp"

namespace hippocrypt::model {
namespace {

using Reasons = std::vector<std::string>;

/// The activation has another key in Gemma 3.
Status check_activation(const JsonObject& config, const DecoderFamily* family,
                        Reasons& unsupported) {
  const bool is_gemma = family != nullptr && family->id == ModelFamily::gemma3;
  const std::string key = is_gemma ? "hidden_activation" : "hidden_act";
  const std::string wanted = is_gemma ? "gelu_pytorch_tanh" : "silu";
  HIPPOCRYPT_TRY(const std::string activation, config.text_or(key, wanted));
  if (activation != wanted) {
    unsupported.push_back(key + " " + shortened(activation) + " (only " + wanted + " is)");
  }
  return {};
}

std::string quantisation_phrase(const Json& settings) {
  std::string method = "an unnamed method";
  if (settings.contains("quant_method") && settings.at("quant_method").is_string()) {
    method = shortened(settings.at("quant_method").get<std::string>());
  } else if (settings.contains("load_in_4bit") || settings.contains("load_in_8bit")) {
    method = "bitsandbytes";
  }
  return "weights quantised by " + method + " (quantization_config)";
}

/// Adds the special tokens that only text_config names.
Result<JsonObject> with_text_tokens(const JsonObject& whole) {
  const auto part = whole.object("text_config");
  if (!part || vision_family_in(whole) == VisionFamily::none) return whole;
  Json config = whole.json();
  for (const char* key : {"bos_token_id", "eos_token_id"}) {
    const Json* const value = part->find(key);
    if (value != nullptr && whole.find(key) == nullptr) config[key] = *value;
  }
  return JsonObject::parse(json_text(config, JsonLayout::compact), whole.source());
}

/// Returns what published files may leave out of text_config because it equals transformers'
/// defaults. It is null unless the built-in engine has the language model.
Json text_config_defaults(const JsonObject& whole, const std::string& type) {
  if (type == "gemma3") {
    return {{"model_type", "gemma3_text"}, {"vocab_size", 262208},    {"hidden_size", 2304},
            {"intermediate_size", 9216},   {"num_hidden_layers", 26}, {"num_attention_heads", 8},
            {"bos_token_id", 2},           {"eos_token_id", 1}};
  }
  const auto part = whole.object("text_config");
  if (type != "mistral3" || !part || part->json().value("model_type", Json{}) != "ministral3")
    return nullptr;
  return {{"vocab_size", 131072},    {"hidden_size", 4096},       {"intermediate_size", 14336},
          {"num_hidden_layers", 34}, {"num_attention_heads", 32}, {"bos_token_id", 1},
          {"eos_token_id", 2}};
}

/// Returns the configuration of the language model, which a model with images has in text_config.
Result<JsonObject> language_config(const JsonObject& whole) {
  HIPPOCRYPT_TRY(const std::string type, whole.text("model_type"));
  Json config = text_config_defaults(whole, type);
  if (config.is_null()) return with_text_tokens(whole);
  HIPPOCRYPT_TRY(const JsonObject part, whole.object("text_config"));
  config.update(part.json());
  for (const char* key :
       {"bos_token_id", "eos_token_id", "tie_word_embeddings", "quantization_config"}) {
    if (const Json* value = whole.find(key)) config[key] = *value;
  }
  return JsonObject::parse(json_text(config, JsonLayout::compact), part.source());
}

Status list_unsupported(const JsonObject& config, const std::string& type, Reasons& unsupported) {
  const DecoderFamily* const family = find_family(&DecoderFamily::model_type, type);
  if (family == nullptr) {
    unsupported.push_back("model_type " + shortened(type) + " (" +
                          family_list(&DecoderFamily::model_type) + " are)");
  } else {
    HIPPOCRYPT_TRY_VOID(list_unsupported_parts(config, family->id, unsupported));
  }
  HIPPOCRYPT_TRY(const bool is_causal, config.flag_or("is_causal", true));
  if (!is_causal) unsupported.emplace_back("attention without a causal mask (is_causal)");
  HIPPOCRYPT_TRY_VOID(check_activation(config, family, unsupported));
  for (const char* key : {"attention_bias", "mlp_bias"}) {
    HIPPOCRYPT_TRY(const bool has_bias, config.flag_or(key, false));
    if (has_bias) unsupported.push_back(std::string{"biases ("} + key + ")");
  }
  if (config.find("quantization_config") != nullptr) {
    unsupported.push_back(quantisation_phrase(*config.find("quantization_config")));
  }
  return {};
}

/// eos_token_id may be one id, a list, or nothing, and -1 stands for nothing; bos_token_id alike.
Result<std::vector<std::uint64_t>> token_ids(const JsonObject& config, const std::string& key) {
  std::vector<std::uint64_t> ids;
  const Json* value = config.find(key);
  if (value == nullptr) return ids;
  for (const Json& id : value->is_array() ? *value : Json::array({*value})) {
    if (id == -1) continue;
    if (!id.is_number_unsigned()) return config.wrong(key, "a token id or a list of them");
    ids.push_back(id.get<std::uint64_t>());
  }
  return ids;
}

std::optional<std::uint64_t> first_of(const std::vector<std::uint64_t>& ids) {
  return ids.empty() ? std::nullopt : std::optional{ids.front()};
}

Status read_shape(const JsonObject& config, ModelLiteral& out) {
  const FamilyDefaults& defaults = family_of(out).defaults;
  HIPPOCRYPT_TRY(out.vocab, config.unsigned_value("vocab_size"));
  HIPPOCRYPT_TRY(out.hidden, config.unsigned_value("hidden_size"));
  HIPPOCRYPT_TRY(out.blocks, config.unsigned_value("num_hidden_layers"));
  HIPPOCRYPT_TRY(out.heads, config.unsigned_value("num_attention_heads"));
  HIPPOCRYPT_TRY(out.kv_heads,
                 config.unsigned_or("num_key_value_heads",
                                    defaults.kv_heads == 0 ? out.heads : defaults.kv_heads));
  HIPPOCRYPT_TRY(out.head_dim, config.unsigned_or("head_dim", defaults.head_dim));
  HIPPOCRYPT_TRY(out.ffn, config.unsigned_value("intermediate_size"));
  HIPPOCRYPT_TRY(out.max_context,
                 config.unsigned_or("max_position_embeddings", defaults.max_context));
  HIPPOCRYPT_TRY(out.rms_epsilon, config.number_or("rms_norm_eps", defaults.rms_epsilon));
  HIPPOCRYPT_TRY(out.tied_head, config.flag_or("tie_word_embeddings", defaults.tied_head));
  HIPPOCRYPT_TRY_VOID(read_hf_rope_sizes(config, out));
  return read_family_keys(config, out);
}

Json id_or_null(std::optional<std::uint64_t> id) { return id ? Json(*id) : Json(nullptr); }

const char* torch_dtype(TensorDtype dtype) {
  HIPPOCRYPT_CHECK(dtype != TensorDtype::other, "a model is written as floats");
  if (dtype == TensorDtype::f32) return "float32";
  return dtype == TensorDtype::f16 ? "float16" : "bfloat16";
}

}  // namespace

Result<HfConfig> parse_hf_config(std::string_view text, const std::string& source) {
  HIPPOCRYPT_TRY(const JsonObject whole, JsonObject::parse(text, source));
  if (const EncoderFamily family = encoder_family_in(whole); family != EncoderFamily::none)
    return read_encoder_config(whole, family);
  HIPPOCRYPT_TRY(const JsonObject config, language_config(whole));
  HfConfig out;
  HIPPOCRYPT_TRY(const std::string type, config.text("model_type"));
  constexpr std::string_view other_encoders[] = {"albert",        "big_bird", "electra",
                                                 "megatron-bert", "mpnet",    "xlnet"};
  if (std::ranges::count(other_encoders, type) > 0) {
    return Error{Errc::unsupported, source + ": encoders of the type " + type +
                                        " are not supported; use a BERT, DistilBERT, RoBERTa, "
                                        "XLM-R, CamemBERT, ModernBERT, DeBERTa or Longformer"};
  }
  const DecoderFamily* const family = find_family(&DecoderFamily::model_type, type);
  out.is_known = family != nullptr;
  if (out.is_known) {
    // The tensors' names are judged by these, whatever else is unsupported.
    set_family_parts(family->id, out.literal);
    out.literal.rope_theta = family->defaults.rope_theta;
  }
  HIPPOCRYPT_TRY_VOID(list_unsupported(config, type, out.unsupported));
  HIPPOCRYPT_TRY_VOID(read_hf_rope(config, out.literal, out.unsupported));
  if (out.unsupported.size() == 1 && config.find("quantization_config") != nullptr) {
    return Error{Errc::unsupported, source + ": " + out.unsupported.front() +
                                        " cannot be read; use the original model with 16-bit or "
                                        "32-bit weights, or a GGUF file of it"};
  }
  HIPPOCRYPT_TRY(const auto begin_tokens, token_ids(config, "bos_token_id"));
  HIPPOCRYPT_TRY(const auto end_tokens, token_ids(config, "eos_token_id"));
  out.tokens = {first_of(begin_tokens), first_of(end_tokens), end_tokens};
  // Another kind of model names its sizes differently, so do not complain about those as well.
  if (!out.unsupported.empty()) return out;
  HIPPOCRYPT_TRY_VOID(read_shape(config, out.literal));
  const auto part = whole.object("text_config");
  out.has_conflicting_ties = out.literal.tied_head && part &&
                             part->json().value("tie_word_embeddings", Json{}) == Json(false);
  return out;
}

Result<std::vector<std::uint64_t>> parse_end_tokens(std::string_view text,
                                                    const std::string& source) {
  HIPPOCRYPT_TRY(const JsonObject config, JsonObject::parse(text, source));
  return token_ids(config, "eos_token_id");
}

std::string render_hf_config(const ModelConfig& config, const SpecialTokenIds& tokens,
                             TensorDtype dtype) {
  const DecoderFamily& family = family_of(config.literal());
  Json out{
      {"architectures", Json::array({std::string{family.model_class} + "ForCausalLM"})},
      {"attention_dropout", 0.0},
      {"bos_token_id", id_or_null(tokens.bos)},
      {"eos_token_id", tokens.ends.size() > 1 ? Json(tokens.ends) : id_or_null(tokens.eos)},
      {"head_dim", config->head_dim},
      {"hidden_act", "silu"},
      {"hidden_size", config->hidden},
      {"intermediate_size", config->ffn},
      {"max_position_embeddings", config.with_long_context()->max_context},
      {"model_type", family.model_type},
      {"num_attention_heads", config->heads},
      {"num_hidden_layers", config->blocks},
      {"num_key_value_heads", config->kv_heads},
      {"rms_norm_eps", config->rms_epsilon},
      {"tie_word_embeddings", config->tied_head},
      {"torch_dtype", torch_dtype(dtype)},
      {"use_cache", true},
      {"vocab_size", config->vocab},
  };
  render_hf_rope(config.literal(), out);
  render_family_keys(config, out);
  return json_text(out);
}

}  // namespace hippocrypt::model
