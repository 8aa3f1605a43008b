#include <algorithm>
#include <system_error>
#include <utility>

#include "app/settings/recipe.hpp"
#include "app/settings/section_reader.hpp"
#include "app/settings/sections.hpp"
#include "app/settings/suggest.hpp"
#include "base/file.hpp"
#include "federation/adapter/matrix_scales.hpp"
#include "model/files/gguf/gguf_file.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/open_weights.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the targets that a model has. Those of Llama and its close relatives are named without
/// "_proj".
std::vector<std::string> targets_of_model(const federation::ModelSource& source) {
  std::vector<std::string> names;
  const auto shape = model::open_config(source.path.string());
  for (std::size_t i = 0; shape && i < (*shape)->modules().matrices.size(); ++i)
    names.push_back((*shape)->modules().matrices[i].name);
  return names.empty() ? federation::AdapterConfig{}.targets : names;
}

/// Gives an encoder's modules for q, k, v, o, gate, up and down, so that a file still holds when
/// only its model changes. ModernBERT and the first DeBERTa have four modules, the others six.
void name_encoder_targets(const std::vector<std::string>& known,
                          std::vector<std::string>& targets) {
  using Places = std::array<std::size_t, model::lora_target_count>;
  const Places places =
      known.size() == 4 ? Places{0, 0, 0, 1, 2, 2, 3} : Places{0, 1, 2, 3, 4, 4, 5};
  for (const std::string& name : std::exchange(targets, {})) {
    const auto target = model::lora_target_named({}, name);
    const std::string& own = target ? known.at(places.at(static_cast<std::size_t>(*target))) : name;
    if (std::ranges::count(targets, own) == 0) targets.push_back(own);
  }
}

/// As in PEFT, a name means every module whose path ends with it, unless it is a whole path.
void resolve_targets(SectionReader& reader, const std::vector<std::string>& known,
                     std::vector<std::string>& targets) {
  if (targets.empty())
    return reader.complain("targets", "must name at least one of " + word_list(known, "and"));
  for (const std::string& name : std::exchange(targets, {})) {
    const std::size_t before = targets.size();
    for (const std::string& module : known) {
      if (module != name && std::ranges::count(known, name) > 0) continue;
      if (!('.' + module).ends_with('.' + name) &&
          model::short_target_name(module) != model::short_target_name(name))
        continue;
      if (std::ranges::count(targets, module) > 0)
        return reader.complain("targets", "'" + module + "' is named twice; name it once");
      targets.push_back(module);
    }
    if (targets.size() > before) continue;
    return reader.complain(
        "targets", "unknown target '" + name + "'; the targets are " + word_list(known, "and"));
  }
}

void check_model_path(SectionReader& reader, const std::filesystem::path& path,
                      const std::string& meaning) {
  std::error_code error;
  if (std::filesystem::is_directory(path, error) || model::is_gguf_file(path)) return;
  const bool is_file = std::filesystem::is_regular_file(path, error);
  reader.complain("path", (is_file ? path.string() + " is not a GGUF file"
                                   : "there is no folder or file " + path.string()) +
                              "; give " + meaning);
}

void check_attention(SectionReader& reader, const federation::ModelSource& source) {
  if (source.attention != "softmax" && source.attention != "gaussian") {
    return reader.complain("attention", "must be softmax or gaussian");
  }
  const auto shape = model::open_config(source.path.string());
  if (!shape) return;  // whoever opens the model says what is wrong with it
  const bool is_gaussian = shape->literal().attention == model::Attention::gaussian;
  if (is_gaussian == (source.attention == "gaussian")) return;
  reader.complain("attention",
                  "the model was pretrained with the other kind, and its weights work with that "
                  "alone; set model.path to a model made by `hippocrypt pretrain --attention " +
                      source.attention + "`");
}

void check_optimizer(SectionReader& reader, const federation::TrainingConfig& config) {
  const bool sgd = config.optimizer == federation::OptimizerKind::sgd;
  const std::string other = std::string{"is not a setting of "} + to_string(config.optimizer) +
                            "; leave it out or choose another training.optimizer";
  for (const char* key : {"beta1", "beta2", "epsilon"}) {
    if (sgd && reader.has(key)) reader.complain(key, other);
  }
  if (!sgd && reader.has("momentum")) reader.complain("momentum", other);
}

void check_schedule(SectionReader& reader, const federation::TrainingConfig& config) {
  const bool falls = config.schedule != federation::ScheduleKind::constant;
  if (!falls && reader.has("final_learning_rate")) {
    reader.complain("final_learning_rate",
                    "is not a setting of a constant schedule; leave it out or set "
                    "training.schedule to linear or cosine");
  }
}

}  // namespace

void resolve_model_path(SectionReader& reader, const toml::node* written,
                        std::filesystem::path& path) {
  const std::string text = written == nullptr ? "" : written->value_or(std::string{});
  const auto resolved = model::resolve_hub_model(text, path);
  if (!resolved) return reader.complain("path", resolved.error().detail);
  path = *resolved;
  if (is_there(path) || !model::is_hub_name(text)) return;
  reader.complain("path",
                  "there is no folder or file " + path.string() + model::uncached_hub_advice(text));
}

Result<federation::ModelSource> read_model(const Document& document) {
  federation::ModelSource config;
  SectionReader reader{document, "model"};
  const federation::SettingRows rows = settings_of(config);
  reader.read(rows);
  const toml::node* node = document.find("model.path");
  const std::string spec = node == nullptr ? "" : node->value_or(std::string{});
  if (model::is_reserved_model_name(spec)) {
    config.path = spec;  // a name, not a path
  } else if (reader.has("path")) {
    resolve_model_path(reader, node, config.path);
    check_model_path(reader, config.path, rows.front().meaning);
  }
  if (reader.has("attention")) check_attention(reader, config);
  if (const auto scales = federation::parse_matrix_scales(config.matrix_scales); !scales)
    reader.complain("matrix_scales", scales.error().detail);
  HIPPOCRYPT_TRY_VOID(reader.finish());
  return config;
}

Result<federation::AdapterConfig> read_adapter(const Document& document,
                                               const federation::ModelSource& source) {
  const std::vector<std::string> known = targets_of_model(source);
  federation::AdapterConfig config{.targets = known};
  SectionReader reader{document, "adapter"};
  reader.read(settings_of(config));
  if (model::is_encoder(source.path.string())) name_encoder_targets(known, config.targets);
  if (reader.has("targets")) resolve_targets(reader, known, config.targets);
  HIPPOCRYPT_TRY_VOID(reader.finish());
  return config;
}

Result<federation::EngineConfig> read_engine(const Document& document) {
  federation::EngineConfig config;
  SectionReader reader{document, "engine"};
  reader.read(settings_of(config));
  if (reader.has("device") || reader.has("precision")) {
    reader.require("type", "\"torch\", to which the device and the precision apply");
  }
  HIPPOCRYPT_TRY_VOID(reader.finish());
  return config;
}

Result<federation::TrainingConfig> read_training(const Document& document) {
  federation::TrainingConfig config;
  SectionReader reader{document, "training"};
  reader.read(settings_of(config));
  if (reader.has("effort") && !reader.has("recipe")) config.recipe = recipe_number;
  if (reader.has("effort") && config.recipe == 0)
    reader.complain("effort", "has no effect with training.recipe = 0; leave one of the two out");
  check_optimizer(reader, config);
  check_schedule(reader, config);
  HIPPOCRYPT_TRY_VOID(reader.finish());
  const bool is_derived = !reader.has("max_note_tokens") && document.find("task.type") != nullptr;
  if (reader.has("max_patient_tokens") && !is_derived &&
      config.max_patient_tokens < config.max_note_tokens) {
    return document.problem_at_first(
        {"training.max_patient_tokens", "training.max_note_tokens"},
        "max_patient_tokens (" + std::to_string(config.max_patient_tokens) +
            ") must be at least max_note_tokens (" + std::to_string(config.max_note_tokens) +
            "), or no patient could contribute a whole note");
  }
  return config;
}

}  // namespace hippocrypt::app
