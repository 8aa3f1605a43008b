#include "app/study/next_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "app/drafting/draft_options.hpp"
#include "app/planning/public_text_check.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/settings/site_config.hpp"
#include "base/folder_entries.hpp"
#include "clinical/heads/names/name_table.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/adapter/planned_bound.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/adapter/study_origin.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/run_name.hpp"
#include "federation/common/run_record.hpp"
#include "federation/common/settings/row.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/label_changes.hpp"
#include "task/config/name_layout.hpp"

namespace hippocrypt::app {
namespace {

Result<std::vector<std::string>> label_settings(const federation::FederationConfig& config,
                                                const LabelAdditions& additions,
                                                const OnNotice& note) {
  task::TaskConfig task = config.task;
  if (task.labels.empty() ||
      (!additions.name_tables.empty() && !model::is_encoder(config.model.path.string()))) {
    return Error{Errc::invalid_config,
                 "--labels adds to a study that classifies, and --names to one that does so with "
                 "an encoder or no model; change other lists with --set"};
  }
  std::vector<std::string> settings;
  if (!add_labels(task, additions.labels).empty()) {
    settings.push_back(list_setting("task.labels", task.labels));
    if (!task.label_names.empty())
      settings.push_back(list_setting("task.label_names", task.label_names));
  }
  for (const std::string& file : additions.name_tables) {
    HIPPOCRYPT_TRY(const auto notices,
                   task::add_names_of_file(file, additions.encoding, task, true));
    std::ranges::for_each(notices, note);
  }
  if (!additions.name_tables.empty()) settings.push_back(list_setting("task.names", *task.names));
  // With more labels the recipe might do without selected words, and a start would lose them.
  if (task.selected_words && task::may_select_words(task))
    settings.emplace_back("task.selected_words=true");
  return settings;
}

/// Compares the text that the overrides add with the notes that this machine remembers.
Status check_new_text(const std::filesystem::path& file, const std::vector<std::string>& overrides,
                      const OnNotice& note) {
  if (std::ranges::none_of(overrides, [](const auto& one) { return one.starts_with("task."); }))
    return {};
  const auto read =
      [&file](std::span<const std::string> given) -> Result<federation::FederationConfig> {
    HIPPOCRYPT_TRY(const Document document, Document::load(file, given));
    return read_federation(document, federation::PartyRole::hospital);
  };
  const auto before = read({}), after = read(overrides);
  const auto home = federation::ledger_home({});
  if (!before || !after || !home) return {};  // The update reports what is wrong with a setting.
  HIPPOCRYPT_TRY(const auto warnings,
                 check_public_text(after->task, before->task, {.home = *home}));
  std::ranges::for_each(warnings, note);
  return {};
}

/// Leaves out what may not add up: evaluations, and the cost of a cap that does not cut.
privacy::RunBound training_part(privacy::RunBound bound) {
  bound.evaluations = 0;
  bound.has_cap = false;
  return bound;
}

struct TrainedRun {
  std::filesystem::path folder;
  std::filesystem::file_time_type ended;
  std::vector<std::string> cohorts;
  std::optional<privacy::RunBound> bound;  ///< earlier releases recorded none
};

/// Lists the aggregator's finished runs that have trained, except the one with the name `next`.
std::vector<TrainedRun> trained_runs(const std::filesystem::path& runs, const std::string& next) {
  const auto own = federation::newest_run_of(runs, next);
  std::vector<TrainedRun> found;
  for (const auto& run : folder_entries(runs)) {
    const auto record = federation::load_run_record(run);
    if (run == own || !record || record->status != federation::RunStatus::finished ||
        record->rounds_planned == 0)
      continue;
    const auto plan = federation::read_run_plan(run);
    std::error_code ignored;
    found.push_back({run, last_write_time(run / "run.json", ignored),
                     privacy::cohorts_or_first(record->cohorts),
                     plan ? plan->runs.back().bound : std::nullopt});
  }
  return found;
}

Result<StudyStart> named_start(const std::filesystem::path& runs, const std::string& name,
                               const federation::FederationConfig& next) {
  if (name == "none") return StudyStart{};
  HIPPOCRYPT_TRY(const auto adapter, find_adapter(runs, name));
  HIPPOCRYPT_TRY_VOID(federation::check_base_of_start(next, adapter));
  HIPPOCRYPT_TRY(auto history, federation::read_statement(adapter));
  // The name travels with the invitation, so it must not be a path.
  return StudyStart{last_name_of(adapter), std::move(history)};
}

/// Returns the newest model, unless `next` has no use for it or would be refused with it.
StudyStart default_start(const std::filesystem::path& runs,
                         const federation::FederationConfig& next) {
  const std::vector<TrainedRun> earlier = trained_runs(runs, next.run.name);
  if (earlier.empty() || next.evaluation.counts_annotations()) return {};
  const TrainedRun& newest = *std::ranges::max_element(earlier, {}, &TrainedRun::ended);
  auto start = named_start(runs, (newest.folder / "adapter").string(), next);
  if (!start) return {};
  const bool is_refused = start->history.lacks_noise() &&
                          decision_on_privacy(next, false) != privacy::NotPrivate::accepted;
  return is_refused ? StudyStart{} : std::move(*start);
}

Result<StudyStart> kept_start(const std::filesystem::path& run) {
  HIPPOCRYPT_TRY(auto history, federation::read_kept_origin(run));
  std::string name = history.runs.empty() ? "" : history.runs.back().run;
  return StudyStart{std::move(name), std::move(history)};
}

}  // namespace

Result<std::vector<std::string>> next_run_settings(const CoordinatorFolder& folder,
                                                   std::vector<std::string> overrides,
                                                   const LabelAdditions& additions,
                                                   const OnNotice& note) {
  HIPPOCRYPT_TRY_VOID(folder.invitation());
  HIPPOCRYPT_TRY(const auto site, load_site(folder.site_file(), {}));
  constexpr std::string_view start_key = "adapter.start=";
  for (std::string& setting : overrides) {
    if (!setting.starts_with(start_key)) continue;
    const std::string given = unquoted_setting(setting.substr(start_key.size()));
    if (const auto start = find_adapter(site.aggregator.runs, given)) {
      setting = std::string{start_key} +
                federation::settings::toml_string(std::filesystem::absolute(*start).string());
    }
  }
  if (additions.labels.empty() && additions.name_tables.empty()) {
    HIPPOCRYPT_TRY_VOID(check_new_text(site.federation, overrides, note));
    return overrides;
  }
  HIPPOCRYPT_TRY(const Document present, Document::load(site.federation, overrides));
  HIPPOCRYPT_TRY(const auto config, read_federation(present, federation::PartyRole::hospital));
  HIPPOCRYPT_TRY(const auto settings, label_settings(config, additions, note));
  overrides.insert(overrides.end(), settings.begin(), settings.end());
  HIPPOCRYPT_TRY_VOID(check_new_text(site.federation, overrides, note));
  return overrides;
}

Result<StudyStart> choose_start(const std::filesystem::path& runs,
                                const federation::FederationConfig& next, const std::string& given,
                                const Invitation& earlier, std::span<const SettingChange> changes) {
  const auto begun = federation::newest_run_of(runs, next.run.name);
  if (begun && !given.empty()) {
    return Error{Errc::invalid_config,
                 fmt::format("the run {} has begun, and keeps its start; name a new run with --run",
                             next.run.name)};
  }
  if (!given.empty()) return named_start(runs, given, next);
  const auto has_changed = [changes](std::string_view key) {
    return std::ranges::contains(changes, key, &SettingChange::key);
  };
  const bool has_new_start = has_changed("adapter.start");
  if (!earlier.start_history.empty() && !has_new_start && !has_changed("run.name") &&
      !has_changed("model.path")) {
    HIPPOCRYPT_TRY(auto origin, federation::ReceivedOrigin::of_start(earlier.start_history));
    return StudyStart{earlier.start, std::move(origin.first_adapter)};
  }
  if (begun) return kept_start(*begun);
  return has_new_start && !next.adapter.start.empty() ? StudyStart{} : default_start(runs, next);
}

std::optional<Notice> short_budget_warning(const CoordinatorFolder& folder,
                                           const federation::FederationConfig& next) {
  const auto site = load_site(folder.site_file(), {});
  if (!site || next.evaluation.only || next.privacy.ledger == federation::LedgerPlace::run)
    return std::nullopt;
  const std::vector<TrainedRun> earlier = trained_runs(site->aggregator.runs, next.run.name);
  for (const std::string& cohort : next.charged_cohorts()) {
    std::vector<privacy::RunBound> runs;
    for (const TrainedRun& run : earlier) {
      if (run.bound && std::ranges::contains(run.cohorts, cohort))
        runs.push_back(training_part(*run.bound));
    }
    if (runs.empty()) continue;
    runs.push_back(training_part(federation::planned_bound(next)));
    const double needed = bound_epsilon(runs, next.privacy.delta);
    if (needed <= next.privacy.budget) continue;
    return Notice::warning(
        "budget_short",
        fmt::format("hospitals that took part in the earlier runs need a budget of about {:g} for "
                    "this one, and with less they skip some or all of its rounds; train on new "
                    "patients with --cohort NAME, or propose that limit with --budget",
                    std::ceil(10 * needed) / 10));
  }
  return std::nullopt;
}

}  // namespace hippocrypt::app
