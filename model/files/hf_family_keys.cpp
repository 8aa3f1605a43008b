#include "model/files/hf_family_keys.hpp"

#include <algorithm>

#include "model/files/hf_rope.hpp"
#include "model/files/model_family.hpp"

namespace hippocrypt::model {
namespace {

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
  HIPPOCRYPT_TRY(window.tokens,
                 config.unsigned_or("sliding_window", family_of(literal).defaults.sliding_window));
  if (window.tokens == 0) return config.wrong("sliding_window", "above 0");
  HIPPOCRYPT_TRY(window.rope_theta, config.number_or("rope_local_base_freq", window.rope_theta));
  HIPPOCRYPT_TRY(window.blocks, read_windowed_blocks(config, literal.blocks));
  return {};
}

/// Returns 0 if there is no window.
Result<std::uint64_t> read_window_tokens(const JsonObject& config, const DecoderFamily& family) {
  constexpr const char* key = "sliding_window";
  bool is_on = family.window != WindowRule::none;
  if (family.has_window_switch) {
    HIPPOCRYPT_TRY(is_on, config.flag_or("use_sliding_window", false));
  }
  // Here null means no window, and an absent key the default.
  if (!is_on || (config.json().contains(key) && config.find(key) == nullptr))
    return std::uint64_t{0};
  HIPPOCRYPT_TRY(const auto tokens, config.unsigned_or(key, family.defaults.sliding_window));
  if (tokens == 0 && config.find(key) != nullptr) return config.wrong(key, "null or above 0");
  return tokens;
}

Status read_family_window(const JsonObject& config, ModelLiteral& literal) {
  const DecoderFamily& family = family_of(literal);
  HIPPOCRYPT_TRY(const std::size_t tokens, read_window_tokens(config, family));
  if (tokens == 0 || tokens >= literal.max_context) return {};
  if (family.window == WindowRule::limits_context) {
    literal.max_context = tokens;
    return {};
  }
  SlidingWindow& window = literal.sliding_window;
  window = {.tokens = tokens, .has_own_rope = false};
  if (family.window == WindowRule::by_layer && config.find("layer_types") != nullptr) {
    HIPPOCRYPT_TRY(window.blocks, read_layer_types(config, literal.blocks));
  } else if (literal.rope_blocks.empty()) {
    window.blocks = all_but_every(SIZE_MAX, literal.blocks);
  } else {  // The layers that do not rotate have the window.
    window.blocks = literal.rope_blocks;
    window.blocks.flip();
  }
  return {};
}

/// Despite its name, no_rope_layers has a 1 for each layer that rotates.
Status read_rope_blocks(const JsonObject& config, ModelLiteral& literal) {
  const Json* const layers = config.find("no_rope_layers");
  if (layers == nullptr) {
    constexpr const char* key = "no_rope_layer_interval";
    HIPPOCRYPT_TRY(const auto interval,
                   config.unsigned_or(key, family_of(literal).no_rope_interval));
    if (interval == 0) return config.wrong(key, "above 0");
    literal.rope_blocks = all_but_every(interval, literal.blocks);
    return {};
  }
  Error wrong = config.wrong("no_rope_layers", "a list of 0 and 1, one per layer");
  if (!layers->is_array() || layers->size() < literal.blocks) return wrong;
  for (std::size_t block = 0; block < literal.blocks; ++block) {
    const Json& layer = layers->at(block);
    if (!layer.is_number() && !layer.is_boolean()) return wrong;
    literal.rope_blocks.push_back(layer.is_boolean() ? layer.get<bool>() : layer != 0);
  }
  return {};
}

Status read_hf_multipliers(const JsonObject& config, ModelLiteral& literal) {
  HIPPOCRYPT_TRY(literal.embedding_scale, config.number_or("embedding_multiplier", 1.0));
  HIPPOCRYPT_TRY(literal.residual_scale, config.number_or("residual_multiplier", 1.0));
  HIPPOCRYPT_TRY(literal.logit_divisor, config.number_or("logits_scaling", 1.0));
  HIPPOCRYPT_TRY(const double of_scores, config.number_or("attention_multiplier", 1.0));
  if (of_scores <= 0.0) return config.wrong("attention_multiplier", "above 0");
  set_score_multiplier(of_scores, literal);
  return {};
}

/// The type also covers Mamba layers, experts and attention without positions, and has all three
/// where its keys are absent.
Status list_unsupported_granite4(const JsonObject& config, std::vector<std::string>& unsupported) {
  const Json* layers = config.find("layer_types");
  if (layers == nullptr) layers = config.find("layers_block_type");
  const auto attends = [](const Json& one) { return one == "attention" || one == whole_layer; };
  if (layers == nullptr || !std::all_of(layers->begin(), layers->end(), attends))
    unsupported.emplace_back("Mamba layers (layer_types)");
  HIPPOCRYPT_TRY(const auto experts, config.unsigned_or("num_local_experts", 8));
  if (experts > 0) unsupported.emplace_back("a mixture of experts (num_local_experts)");
  HIPPOCRYPT_TRY(const std::string positions, config.text_or("position_embedding_type", ""));
  if (positions != "rope")
    unsupported.emplace_back("attention without positions (position_embedding_type)");
  return {};
}

Status list_unsupported_gemma(const JsonObject& config, std::vector<std::string>& unsupported) {
  for (const char* key : {"attn_logit_softcapping", "final_logit_softcapping"}) {
    if (config.find(key) != nullptr)
      unsupported.push_back(std::string{"capped logits ("} + key + ")");
  }
  HIPPOCRYPT_TRY(const bool looks_ahead, config.flag_or("use_bidirectional_attention", false));
  if (looks_ahead)
    unsupported.emplace_back("attention without a causal mask (use_bidirectional_attention)");
  return {};
}

void render_family_window(const ModelConfig& config, Json& out) {
  const DecoderFamily& family = family_of(config.literal());
  const std::size_t tokens = config->sliding_window.tokens;
  if (family.has_window_switch) out["use_sliding_window"] = tokens > 0;
  if (family.window != WindowRule::none)
    out["sliding_window"] = tokens > 0 ? Json(tokens) : Json(nullptr);
  if (family.window != WindowRule::by_layer) return;
  // A model whose layers all see everything still needs a number here.
  if (tokens == 0) out["sliding_window"] = config->max_context;
  for (std::size_t block = 0; block < config->blocks; ++block)
    out["layer_types"].push_back(config.window_of(block) == 0 ? whole_layer : windowed_layer);
}

}  // namespace

Status list_unsupported_parts(const JsonObject& config, ModelFamily family,
                              std::vector<std::string>& unsupported) {
  if (family == ModelFamily::gemma3) return list_unsupported_gemma(config, unsupported);
  if (family == ModelFamily::granite4) return list_unsupported_granite4(config, unsupported);
  return {};
}

Status read_family_keys(const JsonObject& config, ModelLiteral& literal) {
  const DecoderFamily& family = family_of(literal);
  literal.embedding_scale = embedding_scale_of(family.id, literal.hidden);
  if (family.id == ModelFamily::gemma3) return read_hf_gemma(config, literal);
  if (family.id == ModelFamily::granite4) {
    HIPPOCRYPT_TRY(literal.ffn, config.unsigned_or("shared_intermediate_size", 1024));
  }
  if (family.no_rope_interval > 0) HIPPOCRYPT_TRY_VOID(read_rope_blocks(config, literal));
  if (family.has_multipliers) HIPPOCRYPT_TRY_VOID(read_hf_multipliers(config, literal));
  return read_family_window(config, literal);
}

void render_family_keys(const ModelConfig& config, Json& out) {
  const DecoderFamily& family = family_of(config.literal());
  if (!family.qkv_bias) out["attention_bias"] = false;
  if (family.id == ModelFamily::llama) out["mlp_bias"] = false;
  // Some classes have a default here, which may lie outside this model's vocabulary.
  if (family.was_foreign) out["pad_token_id"] = nullptr;
  render_family_window(config, out);
  for (const bool rotates : config->rope_blocks) out["no_rope_layers"].push_back(rotates ? 1 : 0);
  if (family.has_multipliers) {
    out["embedding_multiplier"] = config->embedding_scale;
    out["residual_multiplier"] = config->residual_scale;
    out["logits_scaling"] = config->logit_divisor;
    out["attention_multiplier"] = score_multiplier_of(config.literal());
  }
  if (family.id == ModelFamily::granite4) {
    out.update({{"layer_types", std::vector<std::string>(config->blocks, "attention")},
                {"mamba_n_heads", 1},  // It must divide the width, although no layer uses it.
                {"num_experts_per_tok", 0},
                {"num_local_experts", 0},
                {"position_embedding_type", "rope"},
                {"shared_intermediate_size", config->ffn}});
  }
  if (family.id != ModelFamily::gemma3) return;
  out["rope_local_base_freq"] = config->sliding_window.rope_theta;
  out["query_pre_attn_scalar"] = number_json(config->query_scalar);
  out["hidden_activation"] = "gelu_pytorch_tanh";
  out.erase("hidden_act");
}

}  // namespace hippocrypt::model
