#include "model/files/hf_config.hpp"

#include <algorithm>
#include <array>

#include "model/files/encoder_config.hpp"
#include "model/files/hf_rope.hpp"
#include "model/files/json.hpp"
#include "model/files/model_family.hpp"
#include "model/files/vision_family.hpp"

namespace hippocrypt::model {
namespace {

using Reasons = std::vector<std::string>;

/// A model_type and the values that transformers gives to absent keys.
struct Family {
  std::string_view model_type;
  std::string_view architecture;  ///< without "ForCausalLM"
  ModelFamily kind;
  std::uint64_t kv_heads;  ///< 0: as many as heads
  std::uint64_t head_dim;  ///< 0: hidden / heads
  std::uint64_t max_context;
  bool has_window;               ///< sliding_window counts, unless it is switched off
  std::uint64_t sliding_window;  ///< 0: none
  const char* window_switch;     ///< key that must be true for the window to count; or null
};

constexpr std::array<Family, 6> families{{
    {"llama", "Llama", ModelFamily::llama, 0, 0, 2048, false, 0, nullptr},
    {"mistral", "Mistral", ModelFamily::llama, 8, 0, 131072, true, 4096, nullptr},
    {"qwen2", "Qwen2", ModelFamily::qwen2, 32, 0, 32768, true, 4096, "use_sliding_window"},
    {"qwen3", "Qwen3", ModelFamily::qwen3, 32, 128, 32768, true, 4096, "use_sliding_window"},
    {"gemma3_text", "Gemma3", ModelFamily::gemma3, 4, 256, 131072, false, 0, nullptr},
    // Under Llama's name, other programs would run it with a softmax and not say so.
    {"gaussian_llama", "GaussianLlama", ModelFamily::gaussian_llama, 0, 0, 2048, false, 0, nullptr},
}};

const Family* find_family(std::string_view model_type) {
  const auto found = std::ranges::find(families, model_type, &Family::model_type);
  return found == families.end() ? nullptr : &*found;
}

/// The parts that only some models of Gemma 3 have, and that we lack.
Status list_unsupported_gemma(const JsonObject& config, Reasons& unsupported) {
  for (const char* key : {"attn_logit_softcapping", "final_logit_softcapping"}) {
    if (config.find(key) != nullptr)
      unsupported.push_back(std::string{"capped logits ("} + key + ")");
  }
  HIPPOCRYPT_TRY(const bool looks_ahead, config.flag_or("use_bidirectional_attention", false));
  if (looks_ahead) unsupported.emplace_back("attention without a causal mask");
  return {};
}

/// The activation has another key in Gemma 3.
Status check_activation(const JsonObject& config, const Family* family, Reasons& unsupported) {
  const bool is_gemma = family != nullptr && family->kind == ModelFamily::gemma3;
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

/// Returns the configuration of the language model. Gemma 3 with images keeps it in text_config,
/// where published files leave out all that equals transformers' defaults.
Result<JsonObject> language_config(const JsonObject& whole) {
  HIPPOCRYPT_TRY(const std::string type, whole.text("model_type"));
  if (type != "gemma3") return with_text_tokens(whole);
  HIPPOCRYPT_TRY(const JsonObject part, whole.object("text_config"));
  Json config{{"model_type", "gemma3_text"}, {"vocab_size", 262208},    {"hidden_size", 2304},
              {"intermediate_size", 9216},   {"num_hidden_layers", 26}, {"num_attention_heads", 8},
              {"bos_token_id", 2},           {"eos_token_id", 1}};
  config.update(part.json());
  for (const char* key :
       {"bos_token_id", "eos_token_id", "tie_word_embeddings", "quantization_config"}) {
    if (const Json* value = whole.find(key)) config[key] = *value;
  }
  return JsonObject::parse(json_text(config, JsonLayout::compact), part.source());
}

Status list_unsupported(const JsonObject& config, const std::string& type, Reasons& unsupported) {
  const Family* const family = find_family(type);
  if (family == nullptr) {
    unsupported.push_back("model_type " + shortened(type) +
                          " (llama, mistral, qwen2, qwen3 and gemma3_text are)");
  } else if (family->kind == ModelFamily::gemma3) {
    HIPPOCRYPT_TRY_VOID(list_unsupported_gemma(config, unsupported));
  }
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

/// Cuts the context to the sliding window: inside it every token sees all before it, and the model
/// is the same as one without a window. Errors: malformed.
Status apply_window(const JsonObject& config, const Family& family, ModelLiteral& literal) {
  if (!family.has_window) return {};
  if (family.window_switch != nullptr) {
    HIPPOCRYPT_TRY(const bool is_on, config.flag_or(family.window_switch, false));
    if (!is_on) return {};
  }
  constexpr const char* key = "sliding_window";
  // Here null means no window, and an absent key the default.
  if (config.json().contains(key) && config.find(key) == nullptr) return {};
  HIPPOCRYPT_TRY(const auto window, config.unsigned_or(key, family.sliding_window));
  if (window == 0) return config.wrong(key, "null or above 0");
  literal.max_context = std::min<std::size_t>(literal.max_context, window);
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

/// Which blocks have a window: a list, or in older files the distance of those that have none.
Result<std::vector<bool>> read_windowed_blocks(const JsonObject& config, std::size_t blocks) {
  if (config.find("layer_types") == nullptr) {
    constexpr const char* key = "sliding_window_pattern";
    HIPPOCRYPT_TRY(const auto newer, config.unsigned_or("_sliding_window_pattern", 6));
    HIPPOCRYPT_TRY(const auto period, config.unsigned_or(key, newer));
    if (period == 0) return config.wrong(key, "above 0");
    return all_but_every(period, blocks);
  }
  return read_layer_types(config, blocks);
}

/// Sets query_scalar and sliding_window of `literal`, whose blocks are known; rope_theta of the
/// window stays where the file has it in the newer rope_parameters only. Errors: malformed.
Status read_hf_gemma(const JsonObject& config, ModelLiteral& literal) {
  HIPPOCRYPT_TRY(literal.query_scalar, config.number_or("query_pre_attn_scalar", 256.0));
  SlidingWindow& window = literal.sliding_window;
  HIPPOCRYPT_TRY(window.tokens, config.unsigned_or("sliding_window", 4096));
  if (window.tokens == 0) return config.wrong("sliding_window", "above 0");
  HIPPOCRYPT_TRY(window.rope_theta, config.number_or("rope_local_base_freq", window.rope_theta));
  HIPPOCRYPT_TRY(window.blocks, read_windowed_blocks(config, literal.blocks));
  return {};
}

Status read_shape(const JsonObject& config, const Family& family, ModelLiteral& out) {
  HIPPOCRYPT_TRY(out.vocab, config.unsigned_value("vocab_size"));
  HIPPOCRYPT_TRY(out.hidden, config.unsigned_value("hidden_size"));
  HIPPOCRYPT_TRY(out.blocks, config.unsigned_value("num_hidden_layers"));
  HIPPOCRYPT_TRY(out.heads, config.unsigned_value("num_attention_heads"));
  HIPPOCRYPT_TRY(out.kv_heads,
                 config.unsigned_or("num_key_value_heads",
                                    family.kv_heads == 0 ? out.heads : family.kv_heads));
  HIPPOCRYPT_TRY(out.head_dim, config.unsigned_or("head_dim", family.head_dim));
  HIPPOCRYPT_TRY(out.ffn, config.unsigned_value("intermediate_size"));
  HIPPOCRYPT_TRY(out.max_context,
                 config.unsigned_or("max_position_embeddings", family.max_context));
  HIPPOCRYPT_TRY(out.rms_epsilon, config.number_or("rms_norm_eps", 1e-6));
  const bool is_gemma = family.kind == ModelFamily::gemma3;
  HIPPOCRYPT_TRY(out.tied_head, config.flag_or("tie_word_embeddings", is_gemma));
  out.embedding_scale = embedding_scale_of(family.kind, out.hidden);
  return is_gemma ? read_hf_gemma(config, out) : apply_window(config, family, out);
}

/// Adds the keys of Gemma 3 to a rendered config.json.
void render_hf_gemma(const ModelConfig& config, Json& out) {
  Json layers = Json::array();
  for (std::size_t block = 0; block < config->blocks; ++block) {
    layers.push_back(config.window_of(block) == 0 ? whole_layer : windowed_layer);
  }
  // A model whose blocks all see everything still needs a number here.
  const std::size_t window = config->sliding_window.tokens;
  out["sliding_window"] = window == 0 ? config->max_context : window;
  out["layer_types"] = std::move(layers);
  out["rope_local_base_freq"] = config->sliding_window.rope_theta;
  out["query_pre_attn_scalar"] = number_json(config->query_scalar);
  out["hidden_activation"] = "gelu_pytorch_tanh";
  out.erase("hidden_act");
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
  const Family* const family = find_family(type);
  out.is_known = family != nullptr;
  if (out.is_known) {
    // The tensors' names are judged by these, whatever else is unsupported.
    set_family_parts(family->kind, out.literal);
    out.literal.qkv_bias = family->kind == ModelFamily::qwen2;
    if (family->kind == ModelFamily::gemma3) out.literal.rope_theta = 1e6;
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
  HIPPOCRYPT_TRY_VOID(read_shape(config, *family, out.literal));
  return out;
}

Result<std::vector<std::uint64_t>> parse_end_tokens(std::string_view text,
                                                    const std::string& source) {
  HIPPOCRYPT_TRY(const JsonObject config, JsonObject::parse(text, source));
  return token_ids(config, "eos_token_id");
}

std::string render_hf_config(const ModelConfig& config, const SpecialTokenIds& tokens,
                             TensorDtype dtype) {
  const Family& family = *std::ranges::find(families, family_of(config), &Family::kind);
  Json out{
      {"architectures", Json::array({std::string{family.architecture} + "ForCausalLM"})},
      {"attention_dropout", 0.0},
      {"bos_token_id", id_or_null(tokens.bos)},
      {"eos_token_id", tokens.ends.size() > 1 ? Json(tokens.ends) : id_or_null(tokens.eos)},
      {"head_dim", config->head_dim},
      {"hidden_act", "silu"},
      {"hidden_size", config->hidden},
      {"intermediate_size", config->ffn},
      {"max_position_embeddings", config->max_context},
      {"model_type", family.model_type},
      {"num_attention_heads", config->heads},
      {"num_hidden_layers", config->blocks},
      {"num_key_value_heads", config->kv_heads},
      {"rms_norm_eps", config->rms_epsilon},
      {"rope_scaling", render_hf_rope(config->rope_scaling)},
      {"rope_theta", config->rope_theta},
      {"tie_word_embeddings", config->tied_head},
      {"torch_dtype", torch_dtype(dtype)},
      {"use_cache", true},
      {"vocab_size", config->vocab},
  };
  if (family.kind != ModelFamily::qwen2) out["attention_bias"] = false;
  if (family.kind == ModelFamily::llama) out["mlp_bias"] = false;
  if (family.window_switch != nullptr) out[family.window_switch] = false;
  if (family.kind == ModelFamily::gemma3) render_hf_gemma(config, out);
  return json_text(out);
}

}  // namespace hippocrypt::model
