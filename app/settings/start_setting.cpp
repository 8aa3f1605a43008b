// adapter.start, and the settings that must fit it.

#include <fmt/ranges.h>

#include <algorithm>

#include "app/settings/run_lookup.hpp"
#include "app/settings/sections.hpp"
#include "base/file.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/common/kept_start.hpp"
#include "federation/common/parts/parts.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/annotated.hpp"
#include "task/config/answer_form.hpp"
#include "task/config/assertions.hpp"
#include "task/config/head_outputs.hpp"
#include "task/config/input_template.hpp"
#include "task/config/name_list.hpp"
#include "task/config/prompt_examples.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;

/// Returns the adapter's folder, where `path` may also be a run's folder or its name.
std::filesystem::path start_folder_of(const std::filesystem::path& path) {
  if (is_there(path / "adapter_config.json")) return path;
  const auto run = find_run(path.string());
  return run ? *run / "adapter" : path;
}

void replace_derived(FederationConfig& config, federation::DerivedSetting setting) {
  std::erase_if(config.derived, [&](const auto& row) { return row.key == setting.key; });
  config.derived.push_back(std::move(setting));
}

/// A head reads the layer that it was trained on.
Status fit_head_layer(const Document& document, const model::HeadShape& start,
                      FederationConfig& config) {
  if (!task::takes_head(config.task) || start.layer == 0 || start.layer == config.head.layer)
    return {};
  if (document.find("head.layer") != nullptr) {
    return document.problem(
        "head.layer",
        fmt::format("the head of adapter.start reads layer {}; leave it out", start.layer));
  }
  config.head.layer = static_cast<std::uint32_t>(start.layer);
  replace_derived(config, {"head.layer", std::to_string(start.layer), "that of adapter.start"});
  return {};
}

/// The run's adapter may be larger than the start, but not smaller.
Status fit_shape(const Document& document, const model::LoraAdapter& start,
                 FederationConfig& config) {
  federation::AdapterConfig& adapter = config.adapter;
  const auto too_small = [&](const char* key, const std::string& what) {
    return document.problem(
        key, "is less than adapter.start has, which is " + what + "; raise it or leave it out");
  };
  if (adapter.mode == federation::AdapterMode::fed_sb) {
    return document.problem("adapter.mode", "cannot be used with adapter.start; use ffa or lora");
  }
  if (start.shapes().empty() || !federation::Parts{config}.model_stage()) return {};
  const std::size_t rank = start.config().rank();
  if (rank > adapter.rank) {
    if (document.find("adapter.rank") != nullptr) {
      return too_small("adapter.rank", std::to_string(rank));
    }
    adapter.rank = static_cast<std::uint32_t>(rank);
    replace_derived(config, {"adapter.rank", std::to_string(rank), "that of adapter.start"});
    if (document.find("adapter.alpha") == nullptr) {
      adapter.alpha = 2.0 * adapter.rank;
      replace_derived(config, {"adapter.alpha", std::to_string(2 * rank), "twice the rank"});
    }
  }
  if (adapter.first_block(start.blocks()) > start.first_block()) {
    return too_small("adapter.blocks", fmt::format("{} layers", start.adapted_blocks()));
  }
  for (const model::LoraTarget target : start.config().targets()) {
    std::string word = start.config().name_of(target);
    if (start.config().foreign().empty()) word.erase(word.find('_'));
    if (std::ranges::count(adapter.targets, word) > 0) continue;
    return document.problem("adapter.targets",
                            fmt::format("lacks '{}', which adapter.start has; add it", word));
  }
  return {};
}

/// A start that has assertions tags negated mentions too, so dropping them would count those as
/// present. So would an assertion that is never trained.
Status check_start_assertions(const Document& document, const task::TaskConfig& learned,
                              const FederationConfig& config) {
  const task::AssertionSet own = task::assertion_set(learned.assertions),
                           asked = task::assertion_set(config.task.assertions);
  const bool trains = !config.evaluation.only && !config.evaluation.counts_patients();
  const bool drops = !config.task.kinds.empty() && (own & ~asked) != 0;
  if (!drops && (trains || (asked & ~own) == 0)) return {};
  return document.problem(
      "adapter.start",
      fmt::format("has learned other assertions than the task lists, so mentions would wrongly "
                  "count as present; set task.assertions = {}",
                  learned.assertions));
}

/// An internal run keeps a start whose head has learned its whole task.
void keep_start_of_internal_run(const task::TaskConfig& learned, FederationConfig& config) {
  if (!config.privacy.is_internal || config.training.recipe == 0 ||
      !model::is_encoder(config.model.path.string()))
    return;
  if (learned.type != config.task.type || learned.matches_names()) return;
  const std::vector<std::string> known = task::task_values(learned);
  for (const std::string& value : task::task_values(config.task)) {
    if (std::ranges::count(known, value) == 0) return;
  }
  config.privacy.keeps_start = true;
  config.derived.push_back(
      {"privacy.internal", "true",
       fmt::format("the result goes {:.0f} % of the way from adapter.start to what these notes "
                   "teach",
                   100 * federation::own_share(config))});
}

/// A head for labels keeps its kind, its selected words, and its names unless the file gives
/// others.
void continue_labels_of_start(const Document& document, const task::TaskConfig& learned,
                              FederationConfig& config) {
  task::TaskConfig& task = config.task;
  if (learned.labels.empty() || task.labels.empty() ||
      !model::is_encoder(config.model.path.string()))
    return;
  task.matching = learned.matching;
  replace_derived(config,
                  {"task.matching", std::to_string(task.matching), "that of adapter.start"});
  if (learned.selected_words && (task.selected_words || !document.find("task.selected_words"))) {
    task.selected_words = true;
    config.derived.push_back({"task.selected_words", "true", "those of adapter.start are kept"});
  }
  if (document.find("task.names") == nullptr) add_names_of_task(learned, task);
}

/// Decodes as the starting adapter does, apart from the settings that the file has.
void continue_decoding_of_start(const Document& document, const Decoding& learned,
                                FederationConfig& config) {
  const Decoding given = config.task.decoding;
  DecodingChanges changes;
  for (const DecodingSetting& setting : decoding_settings()) {
    if (document.find(std::string{"task."} + setting.key) != nullptr)
      changes[setting.key] = setting.value_in(given);
  }
  const Decoding decoding = with_changes(learned, changes).value();  // Both have been checked.
  for (const DecodingSetting& setting : decoding_settings()) {
    if (setting.value_in(decoding) == setting.value_in(given)) continue;
    config.derived.push_back(
        {std::string{"task."} + setting.key, setting.text_in(decoding), "that of adapter.start"});
  }
  config.task.decoding = decoding;
}

/// Keeps the valid values of a start whose answers have the same columns.
void continue_values_of_start(const Document& document, const task::TaskConfig& learned,
                              FederationConfig& config) {
  constexpr const char* key = "task.answer_values";
  if (learned.answer_values->empty() || document.find(key) != nullptr ||
      task::composed_columns(learned.answer_column) !=
          task::composed_columns(config.task.answer_column))
    return;
  config.task.answer_values = learned.answer_values;
  const federation::settings::Field list{
      federation::settings::Values{&config.task.answer_values.edit()}};
  config.derived.push_back({key, federation::settings::value_text(list), "those of adapter.start"});
}

/// Asks as the starting adapter was asked, unless the file says otherwise.
void continue_prompt_of_start(const Document& document, const task::TaskConfig& learned,
                              FederationConfig& config) {
  task::TaskConfig& task = config.task;
  if (!task.writes_answers() || !learned.writes_answers()) return;
  const auto keep = [&](const char* key, auto member, const std::string& text) {
    if (document.find(key) != nullptr || task.*member == learned.*member) return;
    task.*member = learned.*member;
    config.derived.push_back(
        {key, federation::settings::toml_string(text), "that of adapter.start"});
  };
  continue_decoding_of_start(document, learned.decoding, config);
  keep("task.instruction", &task::TaskConfig::instruction, learned.instruction);
  keep("task.template", &task::TaskConfig::prompt_template, learned.prompt_template);
  keep("task.chat_date", &task::TaskConfig::chat_date, learned.chat_date);
  keep("task.format", &task::TaskConfig::format, to_string(learned.format));
  if (document.find("task.template") == nullptr)
    keep("task.input", &task::TaskConfig::input, learned.input);
  continue_values_of_start(document, learned, config);
  if (document.find("task.reading") != nullptr || task.reading == learned.reading) return;
  task.reading = learned.reading;
  config.derived.push_back({"task.reading", std::to_string(task.reading), "that of adapter.start"});
}

/// Keeps the starting adapter's examples, unless the file has its own or they do not fit its task.
void continue_examples_of_start(const Document& document, const task::TaskConfig& learned,
                                FederationConfig& config) {
  if (!learned.has_examples() || document.find("task.example_inputs") != nullptr) return;
  task::TaskConfig task = config.task;
  task.example_inputs = learned.example_inputs;
  task.example_answers = learned.example_answers;
  if (learned.type != task.type || !example_fault(task).empty()) return;
  for (const auto& [key, texts] : {std::pair{"task.example_inputs", &task.example_inputs},
                                   {"task.example_answers", &task.example_answers}}) {
    const federation::settings::Field list{federation::settings::Values{texts}};
    config.derived.push_back(
        {key, federation::settings::value_text(list), "those of adapter.start"});
  }
  config.task = std::move(task);
}

void continue_selector_of_start(const Document& document, FederationConfig& config) {
  constexpr const char* key = "adapter.sentence_selector";
  if (document.find(key) != nullptr || !config.task.writes_answers() || config.dp_forward) return;
  config.adapter.sentence_selector = true;
  replace_derived(config, {key, "true", "that of adapter.start"});
}

}  // namespace

void continue_task_of_start(const Document& document, FederationConfig& config) {
  if (config.adapter.start.empty()) return;
  // derive_from_start says what is wrong with the start.
  const std::filesystem::path folder = start_folder_of(config.adapter.start);
  continue_activation_of_start(document, model::invocation_of_adapter(folder), config);
  const auto record = federation::read_adapter_record(folder);
  if (!record || !*record) return;
  const task::TaskConfig& learned = (*record)->task;
  keep_start_of_internal_run(learned, config);
  continue_labels_of_start(document, learned, config);
  continue_prompt_of_start(document, learned, config);
  continue_examples_of_start(document, learned, config);
  task::TaskConfig& task = config.task;
  if (!type_of(task).has_key("tagging") || !type_of(learned).has_key("tagging")) return;
  if (!model::is_encoder(config.model.path.string())) return;
  if (document.find("task.tagging") == nullptr) {
    task.tagging = learned.tagging;
    config.derived.push_back({"task.tagging", to_string(task.tagging), "that of adapter.start"});
  }
  if (learned.tagging == task::Tagging::mentions && learned.structure != task.structure) {
    task.structure = learned.structure;
    config.derived.push_back(
        {"task.structure", std::to_string(task.structure), "that of adapter.start"});
  }
  if (task.kinds.empty() || config.training.recipe == 0) return;
  if (config.evaluation.only || config.evaluation.counts_patients()) return;
  const std::vector<std::string> listed = task::task_values(task);
  for (const std::string& kind : learned.kinds) {
    const bool fits = task.assertions.empty() || task::assertions_of_kind(kind) == 0;
    if (fits && !task::has_kind(task, kind)) task.kinds.push_back(kind);
  }
  if (document.find("task.links") == nullptr && task.tagging == learned.tagging)
    task.links = learned.links;
  if (task::task_values(task) == listed) return;
  config.derived.push_back({"task.kinds", fmt::format("{}", task.kinds),
                            "with those of adapter.start, which are kept and not trained"});
  for (federation::HospitalConfig& hospital : config.hospitals) {
    if (hospital.note_fields.annotated.empty()) hospital.note_fields.annotated = listed;
  }
}

Status derive_from_start(const Document& document, FederationConfig& config) {
  federation::AdapterConfig& adapter = config.adapter;
  if (adapter.start.empty()) return {};
  adapter.start = start_folder_of(adapter.start);
  if (!is_there(adapter.start / "adapter_config.json")) {
    return document.problem("adapter.start",
                            "there is no adapter in " + adapter.start.string() +
                                "; give the folder of a PEFT adapter or of a finished run");
  }
  const auto shape = model::open_config(config.model.path.string());
  if (!shape) return document.problem("model.path", shape.error().detail);
  const auto start = model::load_lora_adapter(adapter.start, *shape);
  if (!start) return document.problem("adapter.start", start.error().detail);
  if (start->config().invocation() != adapter.invocation()) {
    return document.problem(
        "adapter.invocation_tokens",
        "differs from adapter.start, and a run continues a plain adapter as a plain one and an "
        "activated adapter with the same tokens; leave it out, and init's --activated too");
  }
  if (start->config().has_selector()) continue_selector_of_start(document, config);
  adapter.start_hash = federation::start_hash_of(*start);
  const auto record = federation::read_adapter_record(adapter.start);
  if (!record) return document.problem("adapter.start", record.error().detail);
  const task::TaskConfig learned = *record ? (*record)->task : task::TaskConfig{};
  if (type_of(config.task).has_key("answer") && learned.type == config.task.type &&
      learned.answer != config.task.answer && document.find("task.answer") == nullptr) {
    config.task.answer = learned.answer;
    replace_derived(config, {"task.answer", to_string(learned.answer), "that of adapter.start"});
  }
  if (type_of(learned).has_key("tagging") && type_of(config.task).has_key("tagging") &&
      learned.tagging != config.task.tagging) {
    return document.problem(
        "task.tagging",
        "differs from that of adapter.start, whose head would be lost; leave it out");
  }
  HIPPOCRYPT_TRY_VOID(check_start_assertions(document, learned, config));
  HIPPOCRYPT_TRY_VOID(fit_head_layer(document, start->config().head(), config));
  return fit_shape(document, *start, config);
}

}  // namespace hippocrypt::app
