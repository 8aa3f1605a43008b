#include "model/files/hf_rope.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "model/core/rope.hpp"
#include "model/files/model_family.hpp"

namespace hippocrypt::model {
namespace {

using Reasons = std::vector<std::string>;

constexpr const char* original_context_key = "original_max_position_embeddings";

Status read_partial_factor(const JsonObject& object, const DecoderFamily& family,
                           Reasons& unsupported) {
  HIPPOCRYPT_TRY(const double factor, object.number_or("partial_rotary_factor", 1.0));
  if (factor != 1.0 && !family.has_partial_rope)
    unsupported.push_back("rotary embedding of only a part of each head");
  return {};
}

/// Returns the kind of scaling beyond linear and llama3 that the object names, if we have it.
RopeScalingKind long_rope_in(const JsonObject& object, const std::string& kind,
                             const DecoderFamily& family) {
  using enum RopeScalingKind;
  if (family.has_longrope) return kind == "longrope" || kind == "su" ? longrope : none;
  const bool rounds_ramp = object.json().value("truncate", Json(true)) == Json(true);
  return kind == "yarn" && rounds_ramp && object.find("factor") != nullptr ? yarn : none;
}

/// The last two change nothing, and the others are read wherever they have an effect.
constexpr std::string_view known_rope_keys[] = {"type",
                                                "rope_type",
                                                "rope_theta",
                                                "factor",
                                                original_context_key,
                                                "partial_rotary_factor",
                                                "low_freq_factor",
                                                "high_freq_factor",
                                                "beta_fast",
                                                "beta_slow",
                                                "mscale",
                                                "mscale_all_dim",
                                                "attention_factor",
                                                "truncate",
                                                "short_factor",
                                                "long_factor",
                                                "llama_4_scaling_beta",
                                                "max_position_embeddings",
                                                "finetuned"};

/// A rope_parameters or rope_scaling object.
Status read_rope_object(const JsonObject& object, const DecoderFamily& family, RopeScaling& scaling,
                        Reasons& unsupported) {
  for (const auto& [key, value] : object.json().items()) {
    if (value.is_object()) {
      unsupported.push_back("rope settings per kind of layer (" + key + ")");
      return {};
    }
    if (!value.is_null() && std::ranges::count(known_rope_keys, key) == 0)
      unsupported.push_back("the rope setting " + shortened(key));
  }
  HIPPOCRYPT_TRY(const std::string older, object.text_or("type", "default"));
  HIPPOCRYPT_TRY(const std::string kind, object.text_or("rope_type", older));
  if (kind == "linear" || kind == "llama3") {
    HIPPOCRYPT_TRY(scaling.factor, object.number("factor"));
    scaling.kind = kind == "linear" ? RopeScalingKind::linear : RopeScalingKind::llama3;
  } else if (kind != "default") {
    scaling.kind = long_rope_in(object, kind, family);
    if (scaling.kind == RopeScalingKind::none)
      unsupported.push_back("rope scaling of type " + kind);
  }
  if (kind == "llama3") {
    HIPPOCRYPT_TRY(scaling.low_frequency, object.number("low_freq_factor"));
    HIPPOCRYPT_TRY(scaling.high_frequency, object.number("high_freq_factor"));
    HIPPOCRYPT_TRY(scaling.original_context, object.number(original_context_key));
  }
  return read_partial_factor(object, family, unsupported);
}

/// Of the layers with a sliding window, whose frequencies are not stretched.
Status read_windowed_rope(const JsonObject& object, SlidingWindow& window, Reasons& unsupported) {
  RopeScaling scaling;
  HIPPOCRYPT_TRY_VOID(read_rope_object(object, {}, scaling, unsupported));
  if (scaling.kind != RopeScalingKind::none) {
    unsupported.emplace_back("rope scaling of layers with a sliding window");
  }
  HIPPOCRYPT_TRY(window.rope_theta, object.number_or("rope_theta", window.rope_theta));
  return {};
}

/// Whether `candidate` turns every pair as the divisors of `literal` do.
bool gives_divisors(const ModelLiteral& literal, const RopeScaling& candidate) {
  ModelLiteral plain = literal, scaled = literal;
  plain.rope_scaling = {};
  scaled.rope_scaling = candidate;
  const std::vector<float>& divisors = literal.rope_scaling.divisors;
  for (std::size_t pair = 0; pair < divisors.size(); ++pair) {
    const double divisor = rope_frequency(plain, pair) / rope_frequency(scaled, pair);
    if (!(std::abs(static_cast<double>(divisors[pair]) / divisor - 1.0) <= 1e-4)) return false;
  }
  return true;
}

Status read_yarn(const JsonObject& rope, ModelLiteral& literal) {
  RopeScaling& scaling = literal.rope_scaling;
  HIPPOCRYPT_TRY(scaling.factor, rope.number("factor"));
  HIPPOCRYPT_TRY(scaling.original_context,
                 rope.number_or(original_context_key, static_cast<double>(literal.max_context)));
  HIPPOCRYPT_TRY(scaling.high_frequency, rope.number_or("beta_fast", 32.0));
  HIPPOCRYPT_TRY(scaling.low_frequency, rope.number_or("beta_slow", 1.0));
  HIPPOCRYPT_TRY(const double above, rope.number_or("mscale", 0.0));
  HIPPOCRYPT_TRY(const double below, rope.number_or("mscale_all_dim", 0.0));
  double usual = yarn_attention_factor(scaling.factor);
  if (above != 0.0 && below != 0.0)
    usual =
        yarn_attention_factor(scaling.factor, above) / yarn_attention_factor(scaling.factor, below);
  HIPPOCRYPT_TRY(scaling.attention_factor, rope.number_or("attention_factor", usual));
  return {};
}

Result<std::vector<float>> read_divisor_list(const JsonObject& rope, const char* key) {
  HIPPOCRYPT_TRY(const Json* list, rope.require(key));
  if (!list->is_array() ||
      !std::all_of(list->begin(), list->end(), [](const Json& value) { return value.is_number(); }))
    return rope.wrong(key, "a list of numbers");
  return list->get<std::vector<float>>();
}

Status read_longrope(const JsonObject& config, const JsonObject& rope, ModelLiteral& literal) {
  RopeScaling& scaling = literal.rope_scaling;
  HIPPOCRYPT_TRY(scaling.divisors, read_divisor_list(rope, "short_factor"));
  HIPPOCRYPT_TRY(scaling.long_divisors, read_divisor_list(rope, "long_factor"));
  HIPPOCRYPT_TRY(const auto tokens,
                 config.unsigned_or(original_context_key, family_of(literal).defaults.max_context));
  if (tokens < 2) return config.wrong(original_context_key, "2 or more");
  limit_to_short_context(tokens, literal);
  HIPPOCRYPT_TRY(const double stretch,
                 rope.number_or("factor", static_cast<double>(scaling.long_context) /
                                              scaling.original_context));
  const double usual =
      std::sqrt(1.0 + std::log(std::max(stretch, 1.0)) / std::log(scaling.original_context));
  HIPPOCRYPT_TRY(scaling.attention_factor, rope.number_or("attention_factor", usual));
  return {};
}

Status read_rotated_part(const JsonObject& config, const JsonObject& rope, ModelLiteral& literal) {
  constexpr const char* key = "partial_rotary_factor";
  HIPPOCRYPT_TRY(const double older, config.number_or(key, 1.0));
  HIPPOCRYPT_TRY(const double share, rope.number_or(key, older));
  if (share <= 0.0 || share > 1.0) return config.wrong(key, "above 0 and at most 1");
  if (share == 1.0 || literal.heads == 0) return {};
  const std::size_t whole =
      literal.head_dim > 0 ? literal.head_dim : literal.hidden / literal.heads;
  literal.unrotated_dim = whole - static_cast<std::size_t>(static_cast<double>(whole) * share);
  return {};
}

Json rope_scaling_json(const RopeScaling& scaling) {
  switch (scaling.kind) {
    case RopeScalingKind::none:
      return nullptr;
    case RopeScalingKind::linear:
      return {{"factor", scaling.factor}, {"rope_type", "linear"}};
    case RopeScalingKind::llama3:
      return {{"factor", scaling.factor},
              {"high_freq_factor", scaling.high_frequency},
              {"low_freq_factor", scaling.low_frequency},
              {original_context_key, number_json(scaling.original_context)},
              {"rope_type", "llama3"}};
    case RopeScalingKind::yarn:
      return {{"factor", scaling.factor},
              {"attention_factor", scaling.attention_factor},
              {"beta_fast", scaling.high_frequency},
              {"beta_slow", scaling.low_frequency},
              {original_context_key, number_json(scaling.original_context)},
              {"rope_type", "yarn"}};
    case RopeScalingKind::longrope:
      return {{"attention_factor", scaling.attention_factor},
              {"short_factor", scaling.divisors},
              {"long_factor", scaling.long_divisors},
              {"rope_type", "longrope"}};
    case RopeScalingKind::factors:
      break;
  }
  check_failed(__FILE__, __LINE__, "config.json has no rope divisors");
}

}  // namespace

Result<std::vector<bool>> read_layer_types(const JsonObject& config, std::size_t blocks) {
  HIPPOCRYPT_TRY(const Json* layers, config.require("layer_types"));
  const std::string wanted = "a list of sliding_attention and full_attention, one per layer";
  if (!layers->is_array() || layers->size() != blocks) return config.wrong("layer_types", wanted);
  std::vector<bool> out;
  for (const Json& layer : *layers) {
    if (layer != windowed_layer && layer != whole_layer) return config.wrong("layer_types", wanted);
    out.push_back(layer == windowed_layer);
  }
  return out;
}

Status read_hf_rope(const JsonObject& config, ModelLiteral& literal, Reasons& unsupported) {
  HIPPOCRYPT_TRY(literal.rope_theta, config.number_or("rope_theta", literal.rope_theta));
  const DecoderFamily& family = family_of(literal);
  HIPPOCRYPT_TRY_VOID(read_partial_factor(config, family, unsupported));
  if (family.has_query_growth && config.find("rope_parameters") == nullptr)
    unsupported.emplace_back("a configuration without rope_parameters");
  if (config.find("rope_scaling") != nullptr) {
    HIPPOCRYPT_TRY(const JsonObject scaling, config.object("rope_scaling"));
    HIPPOCRYPT_TRY_VOID(read_rope_object(scaling, family, literal.rope_scaling, unsupported));
    HIPPOCRYPT_TRY(literal.rope_theta, scaling.number_or("rope_theta", literal.rope_theta));
  }
  if (config.find("rope_parameters") == nullptr) return {};
  HIPPOCRYPT_TRY(JsonObject parameters, config.object("rope_parameters"));
  if (parameters.find(whole_layer) != nullptr && parameters.find(windowed_layer) != nullptr) {
    HIPPOCRYPT_TRY(const JsonObject windowed, parameters.object(windowed_layer));
    HIPPOCRYPT_TRY_VOID(read_windowed_rope(windowed, literal.sliding_window, unsupported));
    HIPPOCRYPT_TRY(parameters, parameters.object(whole_layer));
  }
  HIPPOCRYPT_TRY_VOID(read_rope_object(parameters, family, literal.rope_scaling, unsupported));
  HIPPOCRYPT_TRY(literal.rope_theta, parameters.number_or("rope_theta", literal.rope_theta));
  return {};
}

Status read_hf_rope_sizes(const JsonObject& config, ModelLiteral& literal) {
  auto nested = config.object("rope_scaling");
  if (!nested) nested = config.object("rope_parameters");
  if (nested && nested->find(whole_layer) != nullptr) nested = nested->object(whole_layer);
  const JsonObject& rope = nested ? *nested : config;
  HIPPOCRYPT_TRY_VOID(read_rotated_part(config, rope, literal));
  if (family_of(literal).has_query_growth) {
    HIPPOCRYPT_TRY(literal.query_growth.beta, rope.number("llama_4_scaling_beta"));
    HIPPOCRYPT_TRY(literal.query_growth.positions, rope.unsigned_value(original_context_key));
  }
  RopeScaling& scaling = literal.rope_scaling;
  if (scaling.kind == RopeScalingKind::longrope) return read_longrope(config, rope, literal);
  if (scaling.kind == RopeScalingKind::yarn) HIPPOCRYPT_TRY_VOID(read_yarn(rope, literal));
  // As in transformers, the key outside the object takes precedence, except in Gemma 3.
  if (literal.family == ModelFamily::gemma3) return {};
  HIPPOCRYPT_TRY(scaling.original_context,
                 config.number_or(original_context_key, scaling.original_context));
  return {};
}

void render_hf_rope(const ModelLiteral& literal, Json& out) {
  Json scaling = rope_scaling_json(literal.rope_scaling);
  if (family_of(literal).has_query_growth) {
    scaling["rope_theta"] = literal.rope_theta;
    scaling["llama_4_scaling_beta"] = literal.query_growth.beta;
    scaling[original_context_key] = literal.query_growth.positions;
    out["rope_parameters"] = std::move(scaling);
    return;
  }
  out["rope_scaling"] = std::move(scaling);
  out["rope_theta"] = literal.rope_theta;
  if (literal.rope_scaling.kind == RopeScalingKind::longrope)
    out[original_context_key] = number_json(literal.rope_scaling.original_context);
  if (literal.unrotated_dim > 0) {
    out["partial_rotary_factor"] =
        static_cast<double>(2 * literal.rotated_pairs()) / static_cast<double>(literal.head_dim);
  }
}

Result<RopeScaling> rope_without_divisors(const ModelLiteral& literal) {
  const std::vector<float>& divisors = literal.rope_scaling.divisors;
  HIPPOCRYPT_CHECK(literal.rope_scaling.kind == RopeScalingKind::factors && !divisors.empty());
  RopeScaling candidate;
  if (gives_divisors(literal, candidate)) return candidate;
  candidate.factor = static_cast<double>(*std::max_element(divisors.begin(), divisors.end()));
  candidate.kind = RopeScalingKind::linear;
  if (gives_divisors(literal, candidate)) return candidate;
  candidate.kind = RopeScalingKind::llama3;
  // Contexts are powers of two, at times multiples of a small one.
  for (std::uint64_t context = 256; context <= (std::uint64_t{1} << 20);
       context += context < 65536 ? 256 : 65536) {
    candidate.original_context = static_cast<double>(context);
    if (gives_divisors(literal, candidate)) return candidate;
  }
  return Error{
      Errc::unsupported,
      "the rotary frequencies' divisors match no type of rope scaling that config.json supports"};
}

}  // namespace hippocrypt::model
