#include "model/source/gguf_description.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "model/tokenizer/chat.hpp"

namespace hippocrypt::model {
namespace {

/// Files of Mistral models mostly call their architecture "llama", which computes the same; only
/// their window or their name tells them apart.
Result<bool> is_mistral(const GgufMetadata& metadata, std::uint64_t window) {
  HIPPOCRYPT_TRY(const std::string architecture, metadata.text("general.architecture"));
  HIPPOCRYPT_TRY(std::string name, metadata.text_or("general.name", ""));
  HIPPOCRYPT_TRY(const std::string base, metadata.text_or("general.basename", ""));
  name = lower(name + " " + base);
  return architecture == "mistral3" || window > 0 || name.find("mistral") != std::string::npos;
}

/// The ids of tokens that end an answer, with those that Ollama stops at.
std::vector<std::uint64_t> end_tokens(const ModelBundle& bundle, const JsonObject& parameters) {
  std::vector<std::uint64_t> ends = bundle.special.ends;
  const Json* const stops = parameters.find("stop");
  for (const Json& stop : stops != nullptr && stops->is_array() ? *stops : Json::array()) {
    if (!stop.is_string()) continue;
    const auto id = bundle.tokenizer.special(stop.get_ref<const std::string&>());
    if (id && std::find(ends.begin(), ends.end(), *id) == ends.end()) ends.push_back(*id);
  }
  return ends;
}

/// What one setting of the choice of words is called in a GGUF file, by Ollama, and by others.
struct ChoiceSetting {
  const char *in_gguf, *in_ollama, *in_config;
};
constexpr std::array<ChoiceSetting, 5> choice_settings{
    {{"general.sampling.temp", "temperature", "temperature"},
     {"general.sampling.top_k", "top_k", "top_k"},
     {"general.sampling.top_p", "top_p", "top_p"},
     {"general.sampling.min_p", "min_p", "min_p"},
     {"general.sampling.penalty_repeat", "repeat_penalty", "repetition_penalty"}}};

}  // namespace

Result<Json> with_gguf_facts(Json config, const GgufMetadata& metadata) {
  if (config.value("model_type", "") != "llama") return config;
  HIPPOCRYPT_TRY(const std::string architecture, metadata.text("general.architecture"));
  HIPPOCRYPT_TRY(const auto window,
                 metadata.unsigned_or(architecture + ".attention.sliding_window", 0));
  HIPPOCRYPT_TRY(const bool mistral, is_mistral(metadata, window));
  if (!mistral) return config;
  HIPPOCRYPT_TRY(config["max_position_embeddings"],
                 metadata.unsigned_value(architecture + ".context_length"));
  config["model_type"] = "mistral";
  config["architectures"] = Json::array({"MistralForCausalLM"});
  config["sliding_window"] = window > 0 ? Json(window) : Json(nullptr);
  config.erase("attention_bias");
  config.erase("mlp_bias");
  return config;
}

Json tokenizer_config_of(const ModelBundle& bundle, std::size_t context) {
  const TokenizerParts& parts = bundle.tokenizer.parts();
  Json out{{"add_bos_token", !parts.prefix.empty()},
           {"add_eos_token", !parts.suffix.empty()},
           {"clean_up_tokenization_spaces", false},
           {"model_max_length", context},
           {"tokenizer_class", "PreTrainedTokenizerFast"}};
  const std::array<std::pair<const char*, std::optional<TokenId>>, 4> roles{
      {{"bos_token", parts.bos},
       {"eos_token", parts.eos},
       {"pad_token", parts.padding},
       {"unk_token", parts.unknown}}};
  for (const auto& [role, id] : roles) {
    if (!id) continue;
    const auto name = bundle.tokenizer.decode(std::array{*id}, {.keep_special = true});
    if (name.has_value()) out[role] = *name;
  }
  if (!bundle.chat_template.empty()) out["chat_template"] = in_jinja(bundle.chat_template);
  return out;
}

Result<Json> generation_config_of(const ModelBundle& bundle, const GgufMetadata& metadata,
                                  const JsonObject& parameters) {
  Json out = Json::object();
  if (bundle.special.bos) out["bos_token_id"] = *bundle.special.bos;
  const auto ends = end_tokens(bundle, parameters);
  if (!ends.empty()) out["eos_token_id"] = ends.size() == 1 ? Json(ends.front()) : Json(ends);
  if (const auto pad = bundle.tokenizer.parts().padding) out["pad_token_id"] = *pad;
  for (const auto& [in_gguf, in_ollama, in_config] : choice_settings) {
    if (!metadata.has(in_gguf) && parameters.find(in_ollama) == nullptr) continue;
    HIPPOCRYPT_TRY(const double of_file, metadata.number_or(in_gguf, 0.0));
    HIPPOCRYPT_TRY(const double value, parameters.number_or(in_ollama, of_file));
    out[in_config] = value;
  }
  if (out.contains("top_k")) out["top_k"] = static_cast<std::int64_t>(out["top_k"].get<double>());
  // A temperature of 0 is said by not choosing at all.
  const double temperature = out.value("temperature", 0.0);
  if (out.contains("temperature")) out["do_sample"] = temperature > 0.0;
  if (temperature <= 0.0) out.erase("temperature");
  return out;
}

}  // namespace hippocrypt::model
