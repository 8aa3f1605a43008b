#include "federation/adapter/adapter_record.hpp"

#include <algorithm>
#include <cstring>
#include <nlohmann/json.hpp>

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "federation/common/versioned_json.hpp"
#include "model/files/gguf/own_metadata.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/assertions.hpp"
#include "task/config/input_template.hpp"
#include "task/config/label_fields.hpp"
#include "task/config/links.hpp"
#include "task/config/name_list.hpp"
#include "task/config/prompt_examples.hpp"

namespace hippocrypt::federation {
namespace {

using AdapterRecordJson = nlohmann::ordered_json;

constexpr JsonFormat adapter_record_format{
    1,     32U << 20, 8, ": this record of the task and the base model is damaged; copy it again",
    false, 12};
constexpr std::uint64_t most_recorded_window = 1'000'000;

bool has_recorded_reading(const task::TaskConfig& task) {
  return task.reading > 1 || !task.input.empty() || !task.input_columns.empty() ||
         !task.answer_column.empty() || !task.chat_date.empty() || !task.answer_values->empty();
}

/// Spells the template out, so that a later default cannot change what this adapter is asked.
AdapterRecordJson recorded_task_json(const task::TaskConfig& task) {
  if (!task.is_declared()) return nullptr;
  AdapterRecordJson value{{"type", task.type},
                          {"kinds", task.kinds},
                          {"labels", task.labels},
                          {"label_names", task.label_names},
                          {"multi_label", task.multi_label},
                          {"template", task::template_of(task)},
                          {"window", task.window},
                          {"answer", to_string(task.answer)}};
  if (!task.terms->empty()) value["terms"] = *task.terms;
  if (!task.assertions.empty()) value["assertions"] = task.assertions;
  if (task.tagging != task::Tagging::words) value["tagging"] = to_string(task.tagging);
  if (!task.links.empty()) value["links"] = task.links;
  if (!task.case_field.empty()) value["case"] = task.case_field;
  if (!task.fields.empty())
    value.update({{"fields", task.fields}, {"multi_label_fields", task.multi_label_fields}});
  if (task.structure > 1) value["structure"] = task.structure;
  if (task.writes_answers()) {
    value.update({{"instruction", task.instruction},
                  {"format", to_string(task.format)},
                  {"max_answer_tokens", task.max_answer_tokens}});
  }
  if (has_recorded_reading(task)) {
    value.update({{"reading", task.reading},
                  {"input", task.input},
                  {"input_columns", task.input_columns},
                  {"answer_column", task.answer_column}});
  }
  if (!task.answer_values->empty()) value["answer_values"] = *task.answer_values;
  if (!task.chat_date.empty()) value["chat_date"] = task.chat_date;
  for (const DecodingSetting& setting : decoding_settings()) {
    if (setting.value_in(task.decoding) != setting.value_in({}))
      value["decoding"][setting.key] = AdapterRecordJson::parse(setting.text_in(task.decoding));
  }
  if (task.has_examples())
    value.update(
        {{"example_inputs", task.example_inputs}, {"example_answers", task.example_answers}});
  if (task.matches_names()) {
    value.update({{"matching", task.matching},
                  {"selected_words", task.selected_words},
                  {"uses_encoder", task.uses_encoder},
                  {"names", *task.names}});
    if (has_multi_label(task) && !task.keeps_weighted_odds) value["corrects_odds"] = true;
  }
  return value;
}

void read_recorded_names(const nlohmann::json& value, task::TaskConfig& task) {
  const nlohmann::json& version = value.at("matching");
  require_json((version == 1 || version == 2 || version == task::newest_matching) &&
               type_of(task).has_key("matching"));
  version.get_to(task.matching);
  value.at("selected_words").get_to(task.selected_words);
  value.at("uses_encoder").get_to(task.uses_encoder);
  value.at("names").get_to(task.names.edit());
  task.keeps_weighted_odds = has_multi_label(task) && !value.value("corrects_odds", false);
  require_json(name_fault(task).empty());
}

Decoding recorded_decoding_in(const nlohmann::json& object) {
  require_json(object.is_object());
  DecodingChanges changes;
  for (const auto& item : object.items()) {
    const nlohmann::json& value = item.value();
    changes[item.key()] =
        value.is_boolean() ? static_cast<double>(value.get<bool>()) : value.get<double>();
  }
  const auto decoding = with_changes({}, changes);
  require_json(decoding.has_value());
  return *decoding;
}

void read_recorded_prompt(const nlohmann::json& value, task::TaskConfig& task) {
  value.at("instruction").get_to(task.instruction);
  if (value.at("format") == to_string(task::PromptFormat::plain))
    task.format = task::PromptFormat::plain;
  const nlohmann::json& tokens = value.at("max_answer_tokens");
  require_json(value.at("format") == to_string(task.format) &&
               task.instruction.size() <= task::most_template_bytes &&
               tokens.is_number_unsigned() && tokens >= 1 && tokens <= most_recorded_window &&
               task.kinds.empty() && task.labels.empty());
  tokens.get_to(task.max_answer_tokens);
  if (value.contains("decoding")) task.decoding = recorded_decoding_in(value["decoding"]);
}

void read_recorded_reading(const nlohmann::json& value, task::TaskConfig& task) {
  const nlohmann::json& version = value.at("reading");
  require_json((version == 1 || version == task::newest_reading) && task.writes_answers());
  version.get_to(task.reading);
  value.at("input").get_to(task.input);
  value.at("input_columns").get_to(task.input_columns);
  value.at("answer_column").get_to(task.answer_column);
  task.answer_values.edit() = value.value("answer_values", *task.answer_values);
  task.chat_date = value.value("chat_date", task.chat_date);
  require_json(reading_fault(task).key == nullptr);
}

/// Refuses a task that no configuration could declare.
task::TaskConfig recorded_task_in(const nlohmann::json& value) {
  task::TaskConfig task;
  if (value.is_null()) return task;
  value.at("type").get_to(task.type);
  require_json(task::find_type(task.type) != nullptr);
  value.at("kinds").get_to(task.kinds);
  task.terms.edit() = value.value("terms", *task.terms);
  require_json(term_fault(task).empty());
  task.assertions = value.value("assertions", task.assertions);
  require_json(has_valid_assertions(task));
  value.at("labels").get_to(task.labels);
  value.at("label_names").get_to(task.label_names);
  value.at("multi_label").get_to(task.multi_label);
  task.case_field = value.value("case", task.case_field);
  task.fields = value.value("fields", task.fields);
  task.multi_label_fields = value.value("multi_label_fields", task.multi_label_fields);
  require_json(field_fault(task).empty());
  if (value.contains("reading")) read_recorded_reading(value, task);
  if (value.contains("matching")) read_recorded_names(value, task);
  if (task.writes_answers()) read_recorded_prompt(value, task);
  task.example_inputs = value.value("example_inputs", task.example_inputs);
  task.example_answers = value.value("example_answers", task.example_answers);
  require_json(example_fault(task).empty());
  const auto prompt = value.at("template").get<std::string>();
  if (prompt != task::template_of(task)) task.prompt_template = prompt;
  const auto answer = value.value("answer", std::string{to_string(task.answer)});
  if (answer == to_string(task::AnswerFormat::lines)) task.answer = task::AnswerFormat::lines;
  if (value.contains("tagging")) {
    task.tagging = task::Tagging::mentions;
    require_json(value.at("tagging") == to_string(task.tagging) &&
                 type_of(task).has_key("tagging"));
    const nlohmann::json structure = value.value("structure", nlohmann::json(1U));
    require_json(structure.is_number_unsigned() && structure >= 1 &&
                 structure <= task::newest_structure);
    structure.get_to(task.structure);
  }
  task.links = value.value("links", task.links);
  require_json(task::link_fault(task.links, task.kinds).empty() &&
               (task.links.empty() || (task.tagging == task::Tagging::mentions &&
                                       task.kinds.size() <= task::most_linked_kinds)));
  const auto window = value.at("window").get<double>();
  const bool is_valid =
      answer == to_string(task.answer) && window >= 1 && window <= most_recorded_window &&
      task::is_template(prompt) && task.kinds.size() <= task::most_task_values &&
      task.labels.size() <= most_labels(task) &&
      (task.label_names.empty() || task.label_names.size() == task.labels.size()) &&
      (!type_of(task).has_key("labels") || !task.labels.empty());
  require_json(is_valid);
  task.window = static_cast<std::uint32_t>(window);
  return task;
}

AdapterRecord adapter_record_in(const nlohmann::json& value) {
  const nlohmann::json& base = value.at("base_model");
  AdapterRecord record{recorded_task_in(value.at("task")), base.at("name").get<std::string>(),
                       base.at("path").get<std::string>()};
  base.at("fingerprint").at("vocabulary").get_to(record.base_sample.vocabulary);
  if (base.contains("tokenizer")) base.at("tokenizer").get_to(record.base_sample.tokenizer_options);
  for (const auto& item : base.at("fingerprint").at("weights").items()) {
    const auto bytes = from_hex(item.value().at("bfloat16").get<std::string>());
    require_json(bytes && !bytes->empty() && bytes->size() % 2 == 0);
    model::ModelSample::Values& values = record.base_sample.weights[item.key()];
    values.bfloat16.resize(bytes->size() / 2);
    std::memcpy(values.bfloat16.data(), bytes->data(), bytes->size());
    item.value().at("quantised").get_to(values.is_quantised);
  }
  return record;
}

Status save_adapter_record(const AdapterRecord& record, const std::filesystem::path& folder) {
  return write_file_atomically(folder / adapter_record_file, as_bytes(adapter_record_text(record)));
}

}  // namespace

std::string adapter_record_text(const AdapterRecord& record) {
  auto weights = AdapterRecordJson::object();
  for (const auto& [key, values] : record.base_sample.weights) {
    weights[key] = {{"bfloat16", to_hex(raw_bytes(values.bfloat16))},
                    {"quantised", values.is_quantised}};
  }
  AdapterRecordJson value{
      {"version", adapter_record_format.newest_version},
      {"task", recorded_task_json(record.task)},
      {"base_model",
       {{"name", record.base_name},
        {"path", record.base_path},
        {"fingerprint", {{"vocabulary", record.base_sample.vocabulary}, {"weights", weights}}}}}};
  if (const auto& options = record.base_sample.tokenizer_options; !options.empty())
    value["base_model"]["tokenizer"] = options;
  return value.dump(2, ' ', false, AdapterRecordJson::error_handler_t::replace) + '\n';
}

AdapterRecord make_adapter_record(const task::TaskConfig& task, const std::string& spec) {
  AdapterRecord record{.task = task, .base_sample = model::sample_model(spec)};
  if (model::is_reserved_model_name(spec) || (model::is_hub_name(spec) && !is_there(spec))) {
    record.base_name = spec;
    return record;
  }
  std::error_code ignored;
  record.base_name = model::hub_name_of(spec).value_or("");
  record.base_path = std::filesystem::weakly_canonical(spec, ignored).string();
  return record;
}

Status write_adapter_record(std::optional<AdapterRecord> record,
                            const std::filesystem::path& folder) {
  if (!record) return remove_file(folder / adapter_record_file);
  if (!record->base_name.empty()) record->base_path.clear();
  std::vector<std::string> scripts;
  if (record->task.matches_names()) scripts = {"labels"};
  if (record->task.tagging == task::Tagging::mentions && !record->task.kinds.empty())
    scripts = {"mentions", "note_structure"};
  for (const std::string& script : scripts) {
    HIPPOCRYPT_TRY_VOID(
        write_file_atomically(folder / (script + ".py"), as_bytes(adapter_script(script))));
  }
  return save_adapter_record(*record, folder);
}

Status keep_adapter_record(const task::TaskConfig& task, const std::string& spec,
                           const std::filesystem::path& run_folder) {
  return save_adapter_record(make_adapter_record(task, spec), run_folder);
}

Result<std::optional<AdapterRecord>> read_adapter_record(const std::filesystem::path& folder) {
  if (const std::string text = model::own_gguf_text(folder, model::gguf_record_key);
      !text.empty()) {
    HIPPOCRYPT_TRY(auto record,
                   decode_json(text, folder.string(), adapter_record_format, adapter_record_in));
    return std::optional{std::move(record)};
  }
  return load_json(folder / adapter_record_file, adapter_record_format, adapter_record_in);
}

task::TaskConfig with_kept_columns(task::TaskConfig task, const std::filesystem::path& run_folder) {
  if (!type_of(task).has_key("input_columns") || !task.input_columns.empty()) return task;
  const auto record = read_adapter_record(run_folder);
  if (!record) return task;
  const task::TaskConfig kept = record->value_or(AdapterRecord{}).task;
  if (kept.type != task.type) return task;
  task.input_columns = kept.input_columns;
  task.answer_column = kept.answer_column;
  return task;
}

Status copy_head_record(const std::string& spec, const std::filesystem::path& part) {
  if (!model::is_encoder(spec)) return write_adapter_record({}, part);
  HIPPOCRYPT_TRY(const auto folder, model::locate_model(spec));
  HIPPOCRYPT_TRY(const auto record, read_adapter_record(folder));
  return record ? save_adapter_record(*record, part) : write_adapter_record({}, part);
}

}  // namespace hippocrypt::federation
