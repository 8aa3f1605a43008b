#include "app/training/before_charging.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <string>

#include "app/planning/remaining_run.hpp"
#include "app/planning/toy_model.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "app/training/account_limits.hpp"
#include "app/training/begun_patients.hpp"
#include "app/training/peft_notice.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/client/data/language_check.hpp"
#include "federation/client/data/loss_check.hpp"
#include "federation/client/data/value_check.hpp"
#include "federation/client/state/account_check.hpp"
#include "federation/client/state/known_notes.hpp"
#include "federation/common/config_warnings.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "task/notes/report_warnings.hpp"

namespace hippocrypt::app {
namespace {

/// Refuses a new run that too few budgets can take to its end. A hospital that joins leaves that to
/// the aggregator, which hears of the others.
Result<HospitalForecasts> say_spending(const IntendedRun& run, RunChannel& channel) {
  HospitalForecasts forecasts;
  if (run.config.privacy.ledger == federation::LedgerPlace::run) return forecasts;
  std::vector<Notice> notices;
  for (std::size_t i = 0; i < run.hospitals.size() && !channel.stop(); ++i) {
    channel.monitor().show("forecasting the privacy budget");
    if (!run.notes.of(run.hospitals[i])) continue;
    const auto forecast = forecast_rest(run.notes, run.hospitals[i], run.resumed);
    if (!forecast) continue;  // The run meets the same error, and reports it.
    forecasts.emplace(run.hospitals[i], *forecast);
    const std::string& name = run.config.hospitals[run.hospitals[i]].name;
    std::ranges::move(raise_notices(name, *forecast), std::back_inserter(notices));
    notices.push_back(
        Notice::info("budget_forecast", federation::spending_sentence(name, *forecast)));
    if (!forecast->covers_evaluations())
      notices.push_back(
          Notice::warning("evaluation_skipped", skipped_evaluations_sentence(name, *forecast)));
    if (forecast->covers_run()) continue;
    notices.push_back(Notice::warning(
        "budget_short",
        fmt::format("the {} of {} covers {} of this run's {} rounds",
                    forecast->short_collusion_budget ? "collusion_budget" : "budget", name,
                    forecast->rounds, forecast->rounds_wanted)));
  }
  if (!run.resumed && !run.is_joining && !channel.stop())
    HIPPOCRYPT_TRY_VOID(check_budgets_reach_end(run.config, run.hospitals.size(), forecasts));
  for (const Notice& notice : notices) channel.note(notice);
  return forecasts;
}

bool began_not_private(const std::filesystem::path& run) {
  const auto origin = federation::read_origin(run);
  const auto plan = federation::read_run_plan(run);
  return (origin && origin->lacks_noise()) || (plan && plan->lacks_noise());
}

Error cannot_resume(const std::filesystem::path& run, const Error& error) {
  return error.with_detail(fmt::format("run {} cannot resume: {}", run_name_of(run), error.detail));
}

/// A changed file fails only its own hospital if there are others.
Status check_resumed_notes(const IntendedRun& run, std::size_t index,
                           const federation::HospitalNotes& own, RunChannel& channel) {
  if (!run.resumed) return {};
  const auto change = notes_change(*run.resumed, run.config, index, own.file);
  if (!change) return {};
  if (const auto notice = change->is_of_reading ? std::nullopt : explain_by_withdrawals(run, own)) {
    HIPPOCRYPT_TRY(auto begun, kept_settings(*run.resumed, run.config.hospitals[index].name));
    run.notes.resume_without_withdrawn(index, std::move(begun));
    channel.note(*notice);
    return {};
  }
  if (!change->is_of_reading && run.hospitals.size() > 1) return {};
  return cannot_resume(*run.resumed, {Errc::mismatch, change->sentence + ", or start a new run"});
}

/// A run that resumes has passed this check, and may since have opened some of its accounts.
Status check_overlap(const IntendedRun& run, std::span<const std::size_t> hospitals) {
  if (run.resumed) return {};
  const auto accounts = federation::inspect_accounts(run.notes, hospitals);
  if (!accounts) return {};
  for (const federation::AccountCheck& account : *accounts) {
    if (!account.refusal.empty())
      return Error{Errc::mismatch, account.refusal, ErrorReason::notes_overlap};
  }
  return {};
}

/// An account records overlaps when it opens, but only those that its own reading of notes shows.
Status record_allowed_overlaps(const IntendedRun& run) {
  if (!run.config.privacy.allows_overlap) return {};
  const auto accounts = federation::inspect_accounts(run.notes, run.hospitals);
  if (!accounts) return {};
  for (const federation::AccountCheck& account : *accounts) {
    HIPPOCRYPT_TRY(const auto home, federation::ledger_home(run.config.privacy.ledger_home));
    HIPPOCRYPT_TRY_VOID(privacy::record_overlaps(home, account.hospital, {account.overlapping}));
  }
  return {};
}

void warn_of_moved_split(const IntendedRun& run, const federation::HospitalNotes& own,
                         RunChannel& channel) {
  if (charged_split(run.config, own) == federation::patient_split_of(own.file.report)) return;
  channel.note(Notice::warning(
      "split_moved",
      fmt::format("the patient IDs of {} are read or written differently than in its earlier runs, "
                  "or a note is now on the other side of the split under another ID, so other "
                  "patients may be held out, and all training and evaluations of its "
                  "account will add up; to avoid that, keep the IDs and the options patient, "
                  "patient_pattern and similar_ids as they were",
                  run.config.hospitals[own.index].name)));
}

/// Tells the notices about the hospital's notes whose texts are not yet in `told`.
void tell_reading(const IntendedRun& run, const federation::HospitalNotes& own,
                  std::set<std::string>& told, RunChannel& channel) {
  const std::string name = export_name(run.config.hospitals[own.index]);
  const auto warnings_of = run.is_training ? notes::case_warnings : notes::reading_warnings;
  std::vector<Notice> notices = warnings_of(own.file.report, name);
  notices.append_range(notes::losses_and_changes(own.file.report, name));
  for (const Notice& notice : notices) {
    if (!told.insert(notice.text).second) continue;
    if (notice.is_warning) {
      channel.note(notice);
    } else {
      channel.tell(events::Note{
          .source = {}, .text = notice.text, .code = notice.code, .is_highlight = true});
    }
  }
}

/// Warns of the settings that the command of the run cannot follow.
void warn_of_ignored_settings(const IntendedRun& run, RunChannel& channel) {
  const federation::FederationConfig& config = run.config;
  if (run.is_training && config.aggregation.strategy != federation::StrategyKind::fedavg) {
    channel.note(Notice::warning("no_effect",
                                 "aggregation.strategy has no effect, because `train` has no "
                                 "aggregator; `simulate` uses it"));
  }
  if (run.is_joining && config.keeps_best()) {
    channel.note(Notice::warning(
        "no_effect",
        "evaluation.every keeps no best model here, because held-out losses stay at the "
        "hospitals; set evaluation.epsilon for a joint evaluation, or evaluation.every = 0"));
  }
}

}  // namespace

Status check_notes(const IntendedRun& run, RunChannel& channel) {
  std::vector<std::size_t> readable;
  for (const std::size_t index : run.hospitals) {
    if (!channel.stop() && run.notes.of(index)) readable.push_back(index);
  }
  HIPPOCRYPT_TRY_VOID(federation::check_has_no_account(run.notes, readable));
  std::set<std::string> warned;  // The hospitals of a group share their files.
  for (const std::size_t index : run.hospitals) {
    if (channel.stop()) break;
    const auto loaded = run.notes.of(index);
    if (!loaded && !run.is_training && loaded.error().code != Errc::invalid_config) continue;
    if (!loaded) return run.resumed ? cannot_resume(*run.resumed, loaded.error()) : loaded.error();
    const federation::HospitalNotes& own = **loaded;
    HIPPOCRYPT_TRY_VOID(check_resumed_notes(run, index, own, channel));
    const federation::HospitalConfig& hospital = run.config.hospitals[index];
    if (!run.resumed) {
      HIPPOCRYPT_TRY_VOID(federation::check_little_is_lost(own.file.report, export_name(hospital),
                                                           hospital.note_fields));
      HIPPOCRYPT_TRY_VOID(federation::check_values_fit(run.config, own));
      HIPPOCRYPT_TRY_VOID(federation::check_masking_fits(run.config, own));
    }
    warn_of_moved_split(run, own, channel);
    if (run.config.privacy.ledger != federation::LedgerPlace::run) {
      channel.tell(events::Note{.source = {},
                                .text = hospital.name + ": " + describe_patients(own.file.report),
                                .code = "notes_read",
                                .is_highlight = has_counted_patients(own.file.report)});
    }
    tell_reading(run, own, warned, channel);
  }
  return check_overlap(run, readable);
}

Result<RunDependencies> check_dependencies(const IntendedRun& run, RunChannel& channel) {
  if (!run.resumed)
    HIPPOCRYPT_TRY_VOID(federation::check_base_of_start(run.config, run.first_adapter));
  HIPPOCRYPT_TRY(auto models, find_dependencies(run.notes, run.hospitals, run.first_adapter));
  const bool is_settled = run.resumed && !run.is_joining && began_not_private(*run.resumed);
  HIPPOCRYPT_TRY(const auto notices,
                 admit_dependencies(models.all, is_settled ? privacy::NotPrivate::accepted
                                                           : federation::decision_on_privacy(
                                                                 run.config, run.is_joining)));
  for (const Notice& notice : notices) channel.note(notice);
  const privacy::ModelHistory inherited = inherited_history(models.all);
  for (const std::size_t hospital : run.hospitals)
    HIPPOCRYPT_TRY_VOID(check_account_of_start(run.config, hospital, inherited));
  return models;
}

Status check_accounts_stay_finite(const IntendedRun& run) {
  const federation::FederationConfig& config = run.config;
  if (config.privacy.ledger == federation::LedgerPlace::run || config.evaluation.only) return {};
  // A forecast takes time, and only a far smaller noise multiplier than this overflows it.
  constexpr double surely_finite = 0.01;
  const bool has_noise = is_private(config.privacy);
  const double last = config.privacy.final_noise_multiplier;
  if (has_noise && config.privacy.noise_multiplier >= surely_finite &&
      (last == 0 || last >= surely_finite))
    return {};
  for (const std::size_t hospital : run.hospitals) {
    const auto forecast = forecast_rest(run.notes, hospital, run.resumed);
    if (forecast && std::isinf(forecast->before.epsilon)) continue;
    if (has_noise && (!forecast || !std::isinf(forecast->at_most))) continue;
    return Error{Errc::invalid_config,
                 fmt::format("this run has {} noise, so it would make the epsilon of the privacy "
                             "account '{}' infinite for good; give privacy.epsilon, or use `train "
                             "--internal` for a model that stays in the hospital",
                             has_noise ? "almost no" : "no", config.hospitals[hospital].name)};
  }
  return {};
}

Result<HospitalForecasts> announce_run(const IntendedRun& run, std::span<const Notice> of_count,
                                       RunChannel& channel) {
  for (const Notice& warning : federation::setting_warnings(run.config)) channel.note(warning);
  warn_of_ignored_settings(run, channel);
  HIPPOCRYPT_TRY(const auto of_start, federation::start_adapter_warnings(run.config));
  for (const Notice& warning : of_start) channel.note(warning);
  if (const auto notice = peft_notice(run.config.model.path.string())) channel.note(*notice);
  for (const Notice& warning : of_count) channel.note(warning);
  HIPPOCRYPT_TRY(HospitalForecasts forecasts, say_spending(run, channel));
  std::string toy_model;
  for (const std::size_t hospital : run.hospitals) {
    if (toy_model.empty()) toy_model = toy_model_warning(run.config, hospital);
  }
  if (!toy_model.empty()) channel.note(Notice::warning("toy_model", toy_model));
  const bool must_ask = !toy_model.empty() && !run.resumed;
  if (!channel.stop() && (!must_ask || channel.confirm("Spend the budget on the toy model?"))) {
    HIPPOCRYPT_TRY_VOID(record_allowed_overlaps(run));
    return forecasts;
  }
  return Error{Errc::cancelled, "stopped before the run began; nothing was charged"};
}

bool is_any_capped(const IntendedRun& run) {
  return std::ranges::any_of(run.hospitals, [&run](std::size_t hospital) {
    const auto own = run.notes.of(hospital);
    return own && (*own)->is_capped();
  });
}

}  // namespace hippocrypt::app
