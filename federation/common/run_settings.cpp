#include "federation/common/run_settings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/sha256.hpp"
#include "base/utf8.hpp"
#include "federation/common/message_codec.hpp"
#include "federation/common/retired_settings.hpp"
#include "federation/common/setting_spellings.hpp"
#include "federation/common/settings/tables.hpp"

namespace hippocrypt::federation {
namespace {

using settings::Use;

constexpr const char* absent = "not set";
constexpr const char* hash_opening = " (SHA-256 ";

Error changed_setting(const Setting& began, const Setting& now) {
  if (now.key == notes_content_key || now.key == notes_windows_key) {
    return {Errc::mismatch,
            now.key +
                " differ from those that the run began with; restore the file and the options in "
                "notes = {...}, or start a new run without --resume"};
  }
  return {Errc::mismatch,
          fmt::format("{} is {}, but was {} when the run began, and a run can only resume with "
                      "unchanged settings; restore it, or start a new run without --resume",
                      now.key, now.value, began.value),
          ErrorReason::changed_setting};
}

/// Replaces the end of a value that no message can carry by the hash of all of it.
void fit_into_message(std::string& value) {
  if (value.size() <= max_text_bytes) return;
  const Hash256 hash = sha256(raw_bytes(value));
  value = shown(value, 200) + hash_opening + to_hex(hash) + ')';
}

/// Collects the rows of one use.
struct SettingList {
  Use use;
  std::vector<Setting> found = {};
  std::vector<std::string> real_keys = {};  ///< those of `found` whose values are real numbers

  /// The section is a copy, because its rows could change it.
  template <class Section>
  void add(const std::string& name, Section section) {
    for (const settings::Row& row : settings_of(section)) {
      if (row.use != use) continue;
      found.push_back({name + "." + row.key, value_text(row.field)});
      if (std::holds_alternative<settings::Real>(row.field)) real_keys.push_back(found.back().key);
      if (found.back().key == "task.names" || found.back().key == "task.terms" ||
          found.back().key == "task.answer_values" || found.back().key == frozen_factor_key)
        fit_into_message(found.back().value);
    }
  }
};

/// Of one hospital's training, whichever it is.
SettingList training_settings(const FederationConfig& config, Use use) {
  SettingList list{use};
  list.add("run", config.run);
  list.add("model", config.model);
  list.add("task", config.task);
  list.add("head", config.head);
  list.add("adapter", config.adapter);
  if (use == Use::result_if_set) {
    const std::string& hash = config.adapter.start_hash;
    list.found.push_back({start_weights_key, hash.empty() ? absent : hash});
  }
  list.add("training", config.training);
  list.add("privacy", config.privacy);
  if (use == Use::result) {
    list.found.push_back({"privacy.dp_forward", config.dp_forward ? "used" : "not used"});
  }
  if (config.dp_forward) list.add("privacy.dp_forward", *config.dp_forward);
  list.add("encryption", config.encryption);
  // Checkpoints and the fingerprints that hospitals have accepted hold this row in this place.
  if (use == Use::result) list.found.push_back({"encryption.blind_head", "false"});
  return list;
}

SettingList shared_settings(const FederationConfig& config, Use use) {
  SettingList list = training_settings(config, use);
  list.add("secagg", config.secagg);
  list.add("aggregation", config.aggregation);
  list.add("evaluation", config.evaluation);
  for (const HospitalConfig& hospital : config.hospitals) list.add("hospital", hospital);
  return list;
}

SettingList default_settings(Use use) {
  FederationConfig config;
  config.dp_forward.emplace();
  config.hospitals.emplace_back();
  return shared_settings(config, use);
}

/// What a list means by leaving out a row of Use::result_if_set.
std::vector<Setting> unlisted_defaults() { return default_settings(Use::result_if_set).found; }

void add_if_set(std::vector<Setting>& settings, const SettingList& later) {
  const std::vector<Setting> defaults = unlisted_defaults();
  for (const Setting& setting : later.found) {
    if (std::count(defaults.begin(), defaults.end(), setting) == 0) settings.push_back(setting);
  }
}

const Setting& listed_or(const std::vector<Setting>& settings, const Setting& unlisted) {
  for (const Setting& setting : settings) {
    if (setting.key == unlisted.key) return setting;
  }
  return unlisted;
}

/// Compares [task] alone. Other settings are derived from it, so a difference here is the cause.
std::optional<SettingDifference> task_difference(const std::vector<Setting>& first,
                                                 const std::vector<Setting>& second) {
  SettingList rows{Use::result_if_set};
  rows.add("task", task::TaskConfig{});
  for (const Setting& row : rows.found) {
    const Setting unlisted{row.key, absent};
    const Setting &one = listed_or(first, unlisted), &other = listed_or(second, unlisted);
    if (one != other) return SettingDifference{row.key, one.value, other.value};
  }
  return std::nullopt;
}

/// Errors: mismatch (the run needs something that the program lacks).
Status drop_retired(std::vector<Setting>& began) {
  for (const RetiredSetting& row : retired_settings()) {
    const auto found = std::ranges::find(began, row.key, &Setting::key);
    if (found == began.end() || !row.covers(found->value)) continue;
    if (row.has_lost(found->value)) {
      return Error{Errc::mismatch,
                   fmt::format("the run began with {} = {}, which this version lacks; keep its "
                               "model with `hippocrypt finish`, or resume with the version that "
                               "began it",
                               row.key, found->value)};
    }
    began.erase(found);
  }
  return {};
}

}  // namespace

std::vector<Setting> run_settings(const FederationConfig& config, std::size_t index) {
  std::vector<Setting> settings = training_settings(config, Use::result).found;
  settings.push_back({"hospital.name", config.hospitals[index].name});
  add_if_set(settings, training_settings(config, Use::result_if_set));
  return settings;
}

std::vector<Setting> every_setting(const FederationConfig& config) {
  std::vector<Setting> settings;
  for (const Use use : {Use::result, Use::result_if_set, Use::other}) {
    SettingList list = shared_settings(config, use);
    list.add("encryption.engine", config.encryption.engine);
    list.add("server", config.server);
    list.add("rounds", config.rounds);
    list.add("simulation", config.simulation);
    settings.insert(settings.end(), list.found.begin(), list.found.end());
  }
  return settings;
}

std::vector<Setting> federation_settings(const FederationConfig& config) {
  std::vector<Setting> settings = shared_settings(config, Use::result).found;
  add_if_set(settings, shared_settings(config, Use::result_if_set));
  for (Setting& setting : settings) {
    if (setting.key.starts_with("task.") || setting.key.starts_with("model.") ||
        setting.key == "evaluation.values")
      fit_into_message(setting.value);
  }
  return settings;
}

std::vector<Setting> agreed_settings(const FederationConfig& config) {
  std::vector<Setting> settings = federation_settings(config);
  if (const double noise = config.evaluation.noise_multiplier; noise > 0)
    settings.push_back({evaluation_noise_key, fmt::format("{}", noise)});
  return settings;
}

bool is_shortened(const std::string& value) {
  return value.ends_with(')') && value.contains(hash_opening);
}

bool is_real_number(const std::string& key) {
  return std::ranges::count(default_settings(Use::result).real_keys, key) > 0 ||
         std::ranges::count(default_settings(Use::result_if_set).real_keys, key) > 0;
}

std::optional<SettingDifference> first_difference(const std::vector<Setting>& first,
                                                  std::vector<Setting> second) {
  adopt_spellings(first, second);
  if (auto difference = task_difference(first, second)) return difference;
  for (std::size_t i = 0; i < std::max(first.size(), second.size()); ++i) {
    if (i >= first.size()) return SettingDifference{second[i].key, absent, second[i].value};
    if (i >= second.size()) return SettingDifference{first[i].key, first[i].value, absent};
    if (first[i] == second[i]) continue;
    if (first[i].key == second[i].key) {
      return SettingDifference{first[i].key, first[i].value, second[i].value};
    }
    return SettingDifference{first[i].key, first[i].value, absent};
  }
  return std::nullopt;
}

Status check_same_settings(std::vector<Setting> began, std::vector<Setting> now) {
  HIPPOCRYPT_TRY_VOID(drop_retired(began));
  HIPPOCRYPT_TRY_VOID(drop_retired(now));
  adopt_spellings(began, now);
  if (const auto task = task_difference(began, now)) {
    return changed_setting({task->key, task->first}, {task->key, task->second});
  }
  for (std::size_t i = 0; i < began.size() && i < now.size(); ++i) {
    if (began[i] == now[i]) continue;
    if (began[i].key != now[i].key) break;
    return changed_setting(began[i], now[i]);
  }
  for (const Setting& unlisted : unlisted_defaults()) {
    const Setting &before = listed_or(began, unlisted), &after = listed_or(now, unlisted);
    if (before != after) return changed_setting(before, after);
  }
  if (began == now) return {};
  return Error{Errc::mismatch,
               "the checkpoint lists different settings than this version of the program; continue "
               "with the version that began the run, or keep its model with `hippocrypt finish`"};
}

Error other_settings_error(const std::string& offered, const std::string& own_values) {
  return {
      Errc::mismatch,
      fmt::format(
          "the aggregator runs with {}, but this hospital's file has {}; all parties "
          "need the same federation file and version, and `hippocrypt study accept` shows what the "
          "aggregator offers",
          offered, own_values),
      ErrorReason::other_settings};
}

}  // namespace hippocrypt::federation
