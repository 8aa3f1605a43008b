#include "federation/common/stored_settings.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "federation/common/settings/tables.hpp"
#include "task/config/name_layout.hpp"

namespace hippocrypt::federation {
namespace {

/// Undoes settings::value_text, and returns whether the field has taken the text.
struct StoredValue {
  const std::string& text;
  bool is_default;  ///< A default such as "not given" may lie outside the field's range.

  bool operator()(const settings::Whole& field) const {
    const auto value = parse_number<std::int64_t>(text);
    if (!value || !(is_default || (*value >= field.rule.low && *value <= field.rule.high)))
      return false;
    field.set(static_cast<std::uint64_t>(*value));
    return true;
  }
  bool operator()(const settings::Real& field) const {
    const auto value = parse_number<double>(text);
    if (!value || !(is_default || field.rule.accepts(*value))) return false;
    *field.value = *value;
    return true;
  }
  bool operator()(const settings::Flag& field) const {
    *field.value = text == "true";
    return true;
  }
  bool operator()(const settings::Choice& field) const {
    const auto word = std::ranges::find(field.words, text);
    if (word == field.words.end()) return false;
    field.set(static_cast<std::size_t>(word - field.words.begin()));
    return true;
  }
  bool operator()(const settings::Text& field) const {
    *field.value = text;
    return true;
  }
  bool operator()(const settings::Words& field) const {
    field.value->clear();
    for (std::string_view rest = text; !rest.empty();) field.value->emplace_back(cut_at(rest, ','));
    return true;
  }
  bool operator()(const settings::Values& field) const {
    const auto list = nlohmann::json::parse(text, nullptr, false);
    const auto is_text = [](const nlohmann::json& entry) { return entry.is_string(); };
    if (!list.is_array() || !std::all_of(list.begin(), list.end(), is_text)) return false;
    *field.value = list.get<std::vector<std::string>>();
    return true;
  }
  bool operator()(const auto&) const { return false; }
};

class Restoration {
 public:
  Restoration(std::span<const Setting> stored, std::vector<DerivedSetting>& derived)
      : stored_{stored}, derived_{derived} {}

  const std::string* find(const std::string& key) const {
    const auto found = std::ranges::find(stored_, key, &Setting::key);
    return found == stored_.end() ? nullptr : &found->value;
  }

  /// If the list covers the section, a row of Use::result_if_set that it lacks had its default.
  template <class Section>
  void restore(const std::string& name, Section& section, bool is_covered) {
    Section untouched;
    const SettingRows rows = settings_of(section), defaults = settings_of(untouched);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const std::string key = name + '.' + rows[i].key, usual = value_text(defaults[i].field);
      const std::string* text = find(key);
      if (text == nullptr && is_covered && rows[i].use == settings::Use::result_if_set)
        text = &usual;
      if (text != nullptr && !is_shortened(*text))
        take(key, rows[i].field, {*text, *text == usual});
    }
  }

 private:
  void take(const std::string& key, const settings::Field& field, const StoredValue& value) {
    const auto is_of_key = [&key](const DerivedSetting& row) { return row.key == key; };
    // A learning rate has no value until it is fitted to the noise.
    const bool is_pending = std::ranges::any_of(
        derived_, [&](const auto& row) { return is_of_key(row) && row.value.empty(); });
    if ((value_text(field) == value.text && !is_pending) || !std::visit(value, field)) return;
    std::erase_if(derived_, is_of_key);
    derived_.push_back({key, value.text, restored_reason});
  }

  std::span<const Setting> stored_;
  std::vector<DerivedSetting>& derived_;
};

}  // namespace

void restore_settings(std::span<const Setting> stored, FederationConfig& config) {
  if (stored.empty()) return;
  Restoration list{stored, config.derived};
  const bool had_words = config.task.selected_words;
  const bool is_whole = list.find("run.seed") != nullptr;
  list.restore("run", config.run, is_whole);
  list.restore("model", config.model, is_whole);
  list.restore("task", config.task, is_whole);
  list.restore("head", config.head, is_whole);
  if (std::ranges::contains(stored, Setting{"adapter.mode", to_string(AdapterMode::rolora)}))
    config.adapter.mode = AdapterMode::rolora;  // No file can choose it.
  list.restore("adapter", config.adapter, is_whole);
  list.restore("training", config.training, is_whole);
  list.restore("privacy", config.privacy, is_whole);
  if (list.find("privacy.dp_forward.clip") != nullptr) {
    if (!config.dp_forward) config.dp_forward.emplace();
    list.restore("privacy.dp_forward", *config.dp_forward, is_whole);
  }
  list.restore("encryption", config.encryption, is_whole);
  // The list of a single hospital has few of the remaining settings, or none.
  const bool is_of_federation = list.find("secagg.enabled") != nullptr;
  list.restore("secagg", config.secagg, is_of_federation);
  list.restore("aggregation", config.aggregation, is_of_federation);
  list.restore("evaluation", config.evaluation, is_of_federation);
  if (const std::string* text = list.find(evaluation_noise_key)) {
    StoredValue{*text,
                false}(settings::Real{&config.evaluation.noise_multiplier, settings::above_zero});
  }
  // That noise was calibrated for so many evaluations, and a hospital's list lacks `before`.
  if (const std::string* count = list.find(evaluation_count_key)) {
    EvaluationConfig other = config.evaluation;
    other.before = !other.before;
    const std::uint32_t rounds = config.training_rounds();
    if (rounds > 0 && other.is_enabled() && *count == std::to_string(other.count(rounds)))
      config.evaluation.before = other.before;
  }
  // A run that has its words from a start selects none.
  const bool selects =
      config.task.selected_words && (!had_words || config.head.selection_rounds > 0);
  config.head.selection_rounds = selects ? task::word_selection_rounds(config.task) : 0;
}

}  // namespace hippocrypt::federation
