#include "app/drafting/draft_options.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "app/settings/document.hpp"
#include "app/settings/run_lookup.hpp"
#include "base/file.hpp"
#include "base/placeholders.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/run_settings.hpp"
#include "task/config/input_template.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::app {
namespace {

/// Replaces `list` by the TOML list `setting`. Without one, it divides a lone entry at its commas.
void complete_list(std::vector<std::string>& list, const std::string& setting) {
  if (setting.starts_with('[') && is_toml_value(setting)) {
    const toml::table parsed = parse_toml("x = " + setting).value();
    list.clear();
    for (const toml::node& entry : *parsed["x"].as_array()) {
      list.push_back(entry.value_or(value_text(entry)));
    }
  } else if (list.size() == 1) {
    const std::string joined = list.front();
    list.clear();
    for (std::string_view rest = joined; !rest.empty();) {
      list.emplace_back(without_outer_spaces(cut_at(rest, ',')));
    }
  }
}

}  // namespace

DraftNumber::DraftNumber(std::string spelled) : spelling_{std::move(spelled)} {
  const std::string word = lower(spelling_);
  if (word == "inf" || word == "+inf" || word == "infinity") {
    value_ = HUGE_VAL;
  } else if (const auto parsed = parse_toml("x = " + spelling_)) {
    value_ = (*parsed)["x"].value<double>();
  }
}

std::string DraftNumber::toml() const {
  const bool is_bare = spelling_.find_first_of("+-0123456789") == 0 && is_toml_value(spelling_);
  return is_bare ? spelling_ : federation::settings::toml_string(spelling_);
}

std::vector<std::string> DraftOptions::all_settings() const {
  std::vector<std::string> all = settings;
  const auto add = [&all](const std::string& key, const std::string& value) {
    if (!value.empty()) all.push_back(key + '=' + value);
  };
  add("privacy.budget", budget.spelling());
  add("privacy.noise", noise);
  add("training.epochs", epochs.spelling());
  add("training.batch_size", batch_size.spelling());
  add("training.learning_rate", learning_rate.spelling());
  if (counts_first) all.emplace_back("evaluation.count_first=true");
  return all;
}

std::string DraftOptions::setting(const std::string& key) const {
  std::string value;
  for (const std::string& one : settings) {
    if (one.starts_with(key + '=')) value = one.substr(key.size() + 1);
  }
  return unquoted_setting(value);
}

std::string unquoted_setting(const std::string& value) {
  const auto parsed = parse_toml("x = " + value);
  return parsed ? (*parsed)["x"].value_or(value) : value;
}

bool DraftOptions::mentions(const std::string& key) const {
  return std::ranges::any_of(settings,
                             [&key](const std::string& one) { return one.starts_with(key + '='); });
}

std::filesystem::path DraftOptions::charged_home() const {
  if (!charges_account()) return {};
  const std::string chosen = setting("privacy.ledger_home");
  if (!chosen.empty()) return std::filesystem::path{output}.parent_path() / chosen;
  const auto home = federation::ledger_home({});
  return home ? *home : std::filesystem::path{};
}

task::TaskConfig DraftOptions::given_task(std::string_view type) const {
  task::TaskConfig given = task;
  const std::string set_type = setting("task.type");
  if (const auto* named = task::find_type(set_type.empty() ? type : set_type))
    given.type = named->name;
  if (!term_lists.empty() && !given.is_declared()) given.type = task::extraction_type().name;
  complete_list(given.kinds, setting("task.kinds"));
  complete_list(given.assertions, setting("task.assertions"));
  complete_list(given.links, setting("task.links"));
  complete_list(given.labels, setting("task.labels"));
  complete_list(given.label_names, setting("task.label_names"));
  complete_list(given.fields, setting("task.fields"));
  complete_list(given.multi_label_fields, setting("task.multi_label_fields"));
  for (const auto& [key, texts] : {std::pair{"task.example_inputs", &given.example_inputs},
                                   {"task.example_answers", &given.example_answers}}) {
    if (!setting(key).empty()) complete_list(*texts, setting(key));
  }
  given.multi_label |= setting("task.multi_label") == "true";
  given.instruction = typed_template(given.instruction);
  if (!setting("task.instruction").empty()) given.instruction = setting("task.instruction");
  given.prompt_template = typed_template(given.prompt_template);
  if (!setting("task.template").empty()) given.prompt_template = setting("task.template");
  if (!setting("task.input").empty()) given.input = setting("task.input");
  const bool has_columns = task::names_only_columns(given.prompt_template);
  if ((has_columns || !given.input.empty()) && implied_type(given).empty())
    given.type = task::generation_type().name;
  if (has_columns && implied_type(given) == task::generation_type().name) split_template(given);
  return given;
}

std::string list_setting(const char* key, std::vector<std::string> values) {
  namespace rows = federation::settings;
  return fmt::format("{}={}", key, value_text(rows::Field{rows::Values{&values}}));
}

task::TaskConfig task_of_start(const DraftOptions& options) {
  const std::string start =
      options.start.empty() ? options.setting("adapter.start") : options.start;
  if (start.empty()) return {};
  const auto run = find_run(start);
  const auto record = federation::read_adapter_record(run ? *run : std::filesystem::path{start});
  return record && *record ? (*record)->task : task::TaskConfig{};
}

}  // namespace hippocrypt::app
