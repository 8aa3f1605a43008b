#include "app/planning/inherited_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "app/records/runs/invocation.hpp"
#include "app/settings/reference.hpp"
#include "app/settings/setting_keys.hpp"
#include "base/file.hpp"
#include "base/utf8.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/common/run_record.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::app {
namespace {

namespace rows = federation::settings;

enum class Inherited : std::uint8_t { never, by_same_parties, by_same_kind, always };

struct InheritanceRule {
  const char* keys;  ///< are separated by spaces; a section's name stands for all its keys
  Inherited when;
};

/// The first rule that names a key or its section counts. Any other key is by_same_kind.
constexpr std::array inheritance_rules{
    // These say what the new run is, and `init` has flags for them.
    InheritanceRule{"run.name adapter.start hospital.name hospital.notes group privacy.ledger "
                    "privacy.public privacy.internal privacy.noise_multiplier",
                    Inherited::never},
    // These are read from the model and the start again.
    InheritanceRule{"model.path model.weight_scale model.matrix_scales model.tokenizer "
                    "adapter.frozen_factor adapter.invocation_tokens adapter.public_pairs",
                    Inherited::never},
    // These are found in the new notes, and joined with those of the start.
    InheritanceRule{"task.type task.kinds task.labels task.label_names task.fields task.terms "
                    "task.input_columns task.answer_column task.answer_values training.notes",
                    Inherited::never},
    InheritanceRule{"task privacy.deidentify privacy.constant_time privacy.ledger_home",
                    Inherited::always},
    InheritanceRule{"federation secagg aggregation simulation server encryption privacy.noise "
                    "privacy.collusion_budget hospital.public_key hospital.collusion_budget "
                    "evaluation.count_first evaluation.count_epsilon",
                    Inherited::by_same_parties}};

bool is_path_setting(const Reference& reference, std::string_view section, std::string_view key) {
  return std::ranges::any_of(reference.federation_file(), [&](const SectionReference& one) {
    return one.name == section && std::ranges::any_of(one.rows, [key](const rows::Row& row) {
             return row.key == key && std::holds_alternative<rows::Path>(row.field);
           });
  });
}

/// Returns the value on one line, as `--set` takes it.
std::string one_line_toml(const toml::node& value) {
  const toml::table holder{{"section", toml::table{{"key", value}}}};
  return changed_settings({}, holder).front().after;
}

/// Reads the tables of one file.
class SettingCollector {
 public:
  SettingCollector(const Document& file, const Continuation& continuation)
      : folder_{std::filesystem::absolute(file.path()).parent_path()},
        continuation_{continuation} {}

  /// `prefix` precedes the keys in the result.
  void add(const std::string& section, const std::string& prefix, const toml::table& table) {
    for (const auto& [name, value] : table) {
      // The backend has two names.
      const std::string key{section == "encryption" && name == "backend" ? "oracle" : name.str()};
      if (!is_inherited(section + '.' + key, continuation_)) continue;
      if (const toml::table* inner = value.as_table()) {
        add(section + '.' + key, prefix + key + '.', *inner);
      } else if (!is_path_setting(reference_, section, key)) {
        texts[prefix + key] = one_line_toml(value);
      } else if (const auto path = (folder_ / value.value_or("")).lexically_normal();
                 is_there(path)) {
        texts[prefix + key] = toml_string(path.string());
      }
    }
  }

  SettingTexts texts;

 private:
  const Reference reference_;
  const std::filesystem::path folder_;
  const Continuation continuation_;
};

std::string task_value_text(const rows::Field& field) {
  const bool is_bare =
      std::holds_alternative<rows::Values>(field) || std::holds_alternative<rows::Whole>(field) ||
      std::holds_alternative<rows::Real>(field) || std::holds_alternative<rows::Flag>(field);
  return is_bare ? value_text(field) : toml_string(value_text(field));
}

std::vector<SettingChange> written_changes(const SettingTexts& before, SettingTexts after) {
  std::vector<SettingChange> changes;
  for (const auto& [key, value] : before) after.try_emplace(key);
  for (const auto& [key, value] : after) {
    const std::string earlier = before.contains(key) ? before.at(key) : "";
    if (earlier != value) changes.push_back({key, earlier, value});
  }
  return changes;
}

std::string change_clause(const SettingChange& change) {
  const auto value = [](const std::string& text) {
    return text.empty() ? std::string{"the default"} : shown(text, 60);
  };
  return fmt::format("{} is {} (was {})", change.key, value(change.after), value(change.before));
}

}  // namespace

PrivacyKind privacy_kind_of(const federation::PrivacyConfig& privacy) {
  if (privacy.is_internal) return PrivacyKind::internal;
  if (!is_private(privacy)) return PrivacyKind::other;
  return privacy.ledger == federation::LedgerPlace::run ? PrivacyKind::practice
                                                        : PrivacyKind::account;
}

bool is_inherited(std::string_view key, const Continuation& continuation) {
  const std::string_view section = key.substr(0, key.find('.'));
  const auto rule = std::ranges::find_if(inheritance_rules, [&](const InheritanceRule& one) {
    return notes::has_word(one.keys, key) || notes::has_word(one.keys, section);
  });
  const Inherited when = rule == inheritance_rules.end() ? Inherited::by_same_kind : rule->when;
  if (when == Inherited::never || when == Inherited::always) return when == Inherited::always;
  return continuation.is_same_kind &&
         (when == Inherited::by_same_kind || continuation.has_same_parties);
}

SettingTexts inheritable_settings(const Document& file, const Continuation& continuation) {
  SettingCollector collector{file, continuation};
  for (const auto& [name, node] : file.root()) {
    const std::string section{name.str()};
    if (node.is_table() && section != "task")
      collector.add(section, section + '.', *node.as_table());
  }
  const auto hospitals = file.root()["hospital"];
  for (std::size_t i = 0; const toml::table* hospital = hospitals[i].as_table(); ++i)
    collector.add("hospital", fmt::format("hospital.{}.", (*hospital)["name"].value_or("")),
                  *hospital);
  return std::move(collector.texts);
}

std::vector<SettingChange> task_changes(const task::TaskConfig& of_start,
                                        const task::TaskConfig& task) {
  std::vector<SettingChange> changes;
  if (!task.is_declared() || of_start.type != task.type) return changes;
  task::TaskConfig before = of_start, after = task;
  const auto old_rows = federation::settings_of(before), new_rows = federation::settings_of(after);
  for (std::size_t i = 0; i < old_rows.size(); ++i) {
    SettingChange change{std::string{"task."} + old_rows[i].key, task_value_text(old_rows[i].field),
                         task_value_text(new_rows[i].field)};
    if (change.before != change.after && is_inherited(change.key, {}))
      changes.push_back(std::move(change));
  }
  return changes;
}

std::optional<StartSettings> StartSettings::of_run(const std::filesystem::path& run_folder) {
  const auto record = federation::load_run_record(run_folder);
  const auto written = written_settings_of(run_folder);
  if (!record || !written) return std::nullopt;
  auto file = written->document();
  if (!file) return std::nullopt;
  StartSettings start{.file = std::move(*file), .has_joined = written->site.has_value()};
  for (const federation::HospitalRecord& hospital : record->hospitals) {
    if (hospital.ledger.empty()) continue;
    start.hospitals.push_back(hospital.name);
    const bool has_account = std::filesystem::path{hospital.ledger}.is_absolute();
    if (is_private(*record))
      start.kind = has_account ? PrivacyKind::account : PrivacyKind::practice;
  }
  if (start.file.root()["privacy"]["internal"].value_or(false)) start.kind = PrivacyKind::internal;
  return start;
}

Continuation StartSettings::continued_by(PrivacyKind next, std::size_t hospital_count,
                                         const std::vector<std::string>& names) const {
  // Only the name of an account is more than that of a file.
  const bool is_own = kind != PrivacyKind::account || names.empty() ||
                      std::ranges::find_first_of(names, hospitals) != names.end();
  return {next == kind && kind != PrivacyKind::other && is_own,
          !has_joined && hospital_count == listed_hospitals(file.root()).size()};
}

std::vector<Notice> changes_from_start(const Document& file,
                                       const federation::FederationConfig& config) {
  std::vector<Notice> notices;
  if (config.adapter.start.empty()) return notices;
  std::vector<SettingChange> changes;
  if (const auto start = StartSettings::of_run((config.adapter.start / "..").lexically_normal())) {
    const Continuation continuation = start->continued_by(
        privacy_kind_of(config.privacy), config.hospitals.size(), config.hospital_names());
    changes = written_changes(inheritable_settings(start->file, continuation),
                              inheritable_settings(file, continuation));
  }
  if (const auto record = federation::read_adapter_record(config.adapter.start); record && *record)
    std::ranges::move(task_changes((*record)->task, config.task), std::back_inserter(changes));
  std::vector<std::string> clauses;
  for (const SettingChange& change : changes) {
    if (change.before == "true" &&
        notes::has_word("privacy.deidentify privacy.constant_time", change.key)) {
      notices.push_back(
          Notice::warning("start_changed",
                          fmt::format("the start was trained with {0} = true, but this run is not, "
                                      "so it protects the notes less; set {0} = true to keep that",
                                      change.key)));
    } else {
      clauses.push_back(change_clause(change));
    }
  }
  if (clauses.empty()) return notices;
  notices.push_back(Notice::info(
      "start_changed", fmt::format("changed since the start: {}", fmt::join(clauses, ", "))));
  return notices;
}

}  // namespace hippocrypt::app
