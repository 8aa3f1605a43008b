#include "model/files/adapter_config.hpp"

#include <fmt/format.h>

#include <set>

#include "base/text.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::model {
namespace {

/// Initial values that PEFT subtracts from the base's weights ("pissa", "olora", "loftq", …): such
/// an adapter belongs to another base than the one it names. These do not touch the base.
bool keeps_base(const Json& init) {
  if (init.is_boolean()) return true;
  const std::set<std::string> names{"default", "eva", "gaussian", "mica", "nora", "orthogonal"};
  return init.is_string() && names.contains(lower(init.get<std::string>()));
}

/// Phrases for everything that would make the adapter mean something else than what AdapterFolder
/// holds. fan_in_fan_out is not among them: PEFT ignores it for the linear layers of these models.
Result<std::vector<std::string>> unsupported_features(const JsonObject& config) {
  std::vector<std::string> reasons;
  HIPPOCRYPT_TRY(const std::string type, config.text("peft_type"));
  if (type != "LORA") reasons.push_back("peft_type " + shortened(type) + " (only LORA is)");
  for (const auto& [key, value] : config.json().items()) {
    // A newer PEFT may have more variants; they are all switched on by a flag of this form.
    const bool known = key == "use_rslora" || key == "use_dora";
    if (!known && key.compare(0, 4, "use_") == 0 && value == true)
      reasons.push_back(shortened(key));
  }
  HIPPOCRYPT_TRY(const bool has_bias, config.flag_or("lora_bias", false));
  if (has_bias) reasons.emplace_back("lora_bias");
  for (const char* key : {"target_parameters", "trainable_token_indices", "layer_replication"}) {
    const Json* value = config.find(key);
    if (value != nullptr && !value->empty()) reasons.emplace_back(key);
  }
  const Json* init = config.find("init_lora_weights");
  if (init != nullptr && !keeps_base(*init)) {
    reasons.push_back("init_lora_weights " + shortened(json_text(*init, JsonLayout::compact)) +
                      " (it changes the base)");
  }
  return reasons;
}

/// Refuses files that are not for us at all, which merging would not change.
Status check_purpose(const JsonObject& config) {
  if (config.find("peft_type") == nullptr && config.find("lora_parameters") != nullptr) {
    return Error{Errc::unsupported,
                 config.source() +
                     ": this is an adapter of MLX; merge it into its base with mlx_lm.fuse, and "
                     "open the model that this gives"};
  }
  HIPPOCRYPT_TRY(const std::string task, config.text_or("task_type", "CAUSAL_LM"));
  if (task == "CAUSAL_LM") return {};
  return Error{Errc::unsupported, config.source() + ": task_type is " + shortened(task) +
                                      "; only adapters that write text (CAUSAL_LM) are supported"};
}

/// The projections that the entries of target_modules name: PEFT compares the end of the module's
/// path, so "q_proj", "self_attn.q_proj" and "model.layers.3.self_attn.q_proj" all name one.
Status read_targets(const JsonObject& config, AdapterFileConfig& out) {
  Error wrong = config.wrong("target_modules", "a list of names or a pattern");
  HIPPOCRYPT_TRY(const Json* value, config.require("target_modules"));
  const Json* excluded = config.find("exclude_modules");
  out.targets_follow_tensors = value->is_string() || (excluded != nullptr && !excluded->empty());
  if (value->is_string() && !value->get_ref<const std::string&>().empty()) return {};
  if (!value->is_array() || value->empty()) return wrong;
  std::set<std::string> targets;
  for (const Json& item : *value) {
    if (!item.is_string()) return wrong;
    const auto& path = item.get_ref<const std::string&>();
    targets.insert(path.substr(path.rfind('.') + 1));
  }
  out.target_modules.assign(targets.begin(), targets.end());
  return {};
}

Status read_blocks(const JsonObject& config, AdapterFileConfig& out) {
  const Json* value = config.find("layers_to_transform");
  if (value == nullptr) return {};
  const Json list = value->is_array() ? *value : Json::array({*value});
  std::set<std::size_t> blocks;
  for (const Json& item : list) {
    if (!item.is_number_unsigned()) {
      return config.wrong("layers_to_transform", "a layer's index or a list of them");
    }
    blocks.insert(item.get<std::size_t>());
  }
  out.only_blocks.assign(blocks.begin(), blocks.end());
  return {};
}

constexpr std::size_t max_rank = 1'000'000'000;
constexpr double max_pattern_value = 1e9;

/// Numbers above 0 by name.
Result<std::map<std::string, double>> read_pattern(const JsonObject& config, const char* key,
                                                   bool is_whole) {
  std::map<std::string, double> out;
  if (config.find(key) == nullptr) return out;
  HIPPOCRYPT_TRY(const JsonObject patterns, config.object(key));
  for (const auto& [pattern, value] : patterns.json().items()) {
    const bool is_good = is_whole ? value.is_number_unsigned() : value.is_number();
    if (!is_good || value <= 0 || value > max_pattern_value) {
      return config.wrong(key, "numbers above 0 by module");
    }
    out[pattern] = value.get<double>();
  }
  return out;
}

Result<std::vector<std::string>> read_copied_modules(const JsonObject& config) {
  std::vector<std::string> out;
  const Json* const list = config.find("modules_to_save");
  HIPPOCRYPT_TRY(const bool keeps_ties, config.flag_or("ensure_weight_tying", false));
  if (list == nullptr || keeps_ties) return out;
  if (!list->is_array()) return config.wrong("modules_to_save", "a list of names");
  for (const Json& item : *list) {
    if (!item.is_string()) return config.wrong("modules_to_save", "a list of names");
    out.push_back(item.get<std::string>());
  }
  return out;
}

Status read_invocation(const JsonObject& config, AdapterFileConfig& out) {
  constexpr const char* key = "alora_invocation_tokens";
  const Json* const list = config.find(key);
  if (list == nullptr) return {};
  const auto is_token = [](const Json& id) { return id.is_number_unsigned() && id <= UINT32_MAX; };
  if (!list->is_array() || !std::all_of(list->begin(), list->end(), is_token))
    return config.wrong(key, "a list of token IDs");
  list->get_to(out.invocation);
  return {};
}

Json pattern_json(const std::map<std::string, double>& pattern) {
  Json object = Json::object();
  for (const auto& [module, value] : pattern) object[module] = number_json(value);
  return object;
}

}  // namespace

Result<AdapterFileConfig> parse_adapter_config(std::string_view text, const std::string& source) {
  HIPPOCRYPT_TRY(const JsonObject object, JsonObject::parse(text, source));
  HIPPOCRYPT_TRY_VOID(check_purpose(object));
  HIPPOCRYPT_TRY(const auto reasons, unsupported_features(object));
  if (!reasons.empty()) {
    return Error{Errc::unsupported, fmt::format("{}: this adapter is not supported: {}; {}", source,
                                                fmt::join(reasons, "; "), merge_with_peft)};
  }
  AdapterFileConfig config;
  HIPPOCRYPT_TRY(config.rank, object.unsigned_value("r"));
  if (config.rank == 0 || config.rank > max_rank) return object.wrong("r", "1 to 1000000000");
  HIPPOCRYPT_TRY(config.alpha, object.number("lora_alpha"));
  HIPPOCRYPT_TRY(config.root_scale, object.flag_or("use_rslora", false));
  HIPPOCRYPT_TRY(config.has_magnitudes, object.flag_or("use_dora", false));
  HIPPOCRYPT_TRY(config.rank_pattern, read_pattern(object, "rank_pattern", true));
  HIPPOCRYPT_TRY(config.alpha_pattern, read_pattern(object, "alpha_pattern", false));
  HIPPOCRYPT_TRY(config.copied_modules, read_copied_modules(object));
  HIPPOCRYPT_TRY_VOID(read_targets(object, config));
  HIPPOCRYPT_TRY_VOID(read_blocks(object, config));
  HIPPOCRYPT_TRY_VOID(read_invocation(object, config));
  HIPPOCRYPT_TRY(config.base_model, object.text_or("base_model_name_or_path", ""));
  return config;
}

std::string render_adapter_config(const AdapterFileConfig& config) {
  Json object{
      {"alpha_pattern", pattern_json(config.alpha_pattern)},
      {"auto_mapping", nullptr},
      {"base_model_name_or_path", config.base_model},
      {"bias", "none"},
      {"fan_in_fan_out", config.foreign.is_transposed},
      {"inference_mode", true},
      {"init_lora_weights", true},
      {"layers_pattern", nullptr},
      {"layers_to_transform",
       config.only_blocks.empty() ? Json(nullptr) : Json(config.only_blocks)},
      {"lora_alpha", number_json(config.alpha)},
      {"lora_dropout", 0.0},
      {"modules_to_save", nullptr},
      {"peft_type", "LORA"},
      {"r", config.rank},
      {"rank_pattern", pattern_json(config.rank_pattern)},
      {"revision", config.base_revision.empty() ? Json(nullptr) : Json(config.base_revision)},
      {"target_modules", config.target_modules},
      {"task_type", "CAUSAL_LM"},
      {"use_dora", false},
      {"use_rslora", false},
  };
  if (!config.invocation.empty()) object["alora_invocation_tokens"] = config.invocation;
  return json_text(object);
}

}  // namespace hippocrypt::model
