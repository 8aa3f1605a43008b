#include "app/training/before_charging.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "app/runs/trained_notes.hpp"
#include "app/training/remaining_run.hpp"
#include "app/training/toy_model.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/client/data/dealt_notes.hpp"
#include "federation/client/data/hospital_data.hpp"
#include "federation/client/state/account_check.hpp"
#include "federation/common/config_warnings.hpp"
#include "notes/report_warnings.hpp"

namespace hippocrypt::app {
namespace {

void say_spending(const IntendedRun& run, RunChannel& channel) {
  if (run.config.privacy.ledger == federation::LedgerPlace::run) return;
  for (std::size_t i = 0; i < run.hospitals.size() && !channel.stop(); ++i) {
    channel.monitor().show("forecasting the privacy budget");
    const std::optional<bool> is_capped = run.is_capped[i];
    if (!is_capped) continue;
    const auto forecast = forecast_rest(run.config, run.hospitals[i], run.resumed, is_capped);
    if (!forecast) continue;  // The run meets the same error, and reports it.
    const std::string& name = run.config.hospitals[run.hospitals[i]].name;
    channel.note(federation::spending_sentence(name, *forecast));
    if (!forecast->covers_evaluations())
      channel.warn(skipped_evaluations_sentence(name, *forecast));
    if (forecast->covers_run()) continue;
    channel.warn(fmt::format("the budget of {} covers {} of this run's {} rounds", name,
                             forecast->rounds, forecast->rounds_wanted));
  }
}

/// Reads the notes of one hospital after the other, and keeps only what their accounts need.
class NotesCheck {
 public:
  NotesCheck(IntendedRun& run, RunChannel& channel) : run_{run}, channel_{channel} {}

  Status run() {
    const auto dealt = federation::deal_notes(run_.config);
    if (!dealt && dealt.error().code == Errc::invalid_config) return doubt(dealt.error());
    run_.is_capped.assign(run_.hospitals.size(), std::nullopt);
    for (std::size_t i = 0; i < run_.hospitals.size() && !channel_.stop(); ++i) {
      const std::size_t index = run_.hospitals[i];
      if (run_.config.hospitals[index].deal.pool.empty()) {
        HIPPOCRYPT_TRY_VOID(check(i, federation::notes_of(run_.config, index)));
      } else if (dealt) {
        HIPPOCRYPT_TRY_VOID(check(i, notes::NoteFile{*(*dealt)[index]}));
      }
    }
    return check_overlap();
  }

 private:
  Error refusal(Error error) const {
    if (!run_.resumed) return error;
    error.detail =
        fmt::format("run {} cannot resume: {}", run_name_of(*run_.resumed), error.detail);
    return error;
  }

  /// Adds how a run that began before this doubt was raised can resume.
  Error doubt(Error error) const {
    if (run_.resumed && error.code == Errc::invalid_config) {
      error.detail +=
          fmt::format("; the notes must be read as when the run began: {}", earlier_reading_advice);
    }
    return refusal(std::move(error));
  }

  Status check(std::size_t position, Result<notes::NoteFile> file) {
    const std::size_t index = run_.hospitals[position];
    const federation::HospitalConfig& hospital = run_.config.hospitals[index];
    if (!file) {
      const bool stops = run_.keeps_notes || file.error().code == Errc::invalid_config;
      return stops ? Status{doubt(file.error())} : Status{};
    }
    const Status has_unit = federation::check_privacy_unit(file->report, hospital.notes_name(),
                                                           run_.config.privacy.unit);
    if (!has_unit) return doubt(has_unit.error());
    auto chosen = federation::choose_participants(run_.config, index, *file);
    if (!chosen) return {};
    run_.is_capped[position] = chosen->beyond_cap > 0;
    HIPPOCRYPT_TRY_VOID(check_resumed(hospital, *file));
    if (run_.config.privacy.is_public) {
      HIPPOCRYPT_TRY_VOID(
          federation::check_has_no_account(run_.config, {index, file->report, *chosen}));
    }
    if (run_.config.privacy.ledger != federation::LedgerPlace::run) {
      channel_.note(hospital.name + ": " + notes::describe_patients(file->report));
      accounts_.push_back({index, file->report, *chosen});
    }
    if (run_.keeps_notes) {  // That engine prints the whole report.
      run_.notes = federation::ChosenNotes{std::move(*file), std::move(*chosen)};
      return {};
    }
    for (const std::string& warning : notes::warnings_of(file->report, hospital.notes_name())) {
      if (warned_.insert(warning).second) channel_.warn(warning);
    }
    return {};
  }

  /// A changed file fails only its own hospital if there are others.
  Status check_resumed(const federation::HospitalConfig& hospital, const notes::NoteFile& file) {
    if (!run_.resumed) return {};
    const auto change = notes_change(*run_.resumed, hospital, file);
    if (!change || (!change->is_of_reading && run_.hospitals.size() > 1)) return {};
    return refusal({Errc::mismatch, change->sentence + ", or start a new run"});
  }

  Status check_overlap() {
    federation::FederationConfig strict = run_.config;
    strict.privacy.is_first_use = false;
    const auto accounts = federation::inspect_accounts(strict, std::move(accounts_));
    if (!accounts) return {};
    for (const federation::AccountCheck& account : *accounts) {
      if (account.refusal.empty()) continue;
      if (!run_.config.privacy.is_first_use) return Error{Errc::mismatch, account.refusal};
      channel_.warn("--first-use overrides this refusal: " + account.refusal);
    }
    return {};
  }

  IntendedRun& run_;
  RunChannel& channel_;
  std::vector<federation::AccountNotes> accounts_;
  std::set<std::string> warned_;  // The hospitals of a group share their files.
};

}  // namespace

Status check_notes(IntendedRun& run, RunChannel& channel) { return NotesCheck{run, channel}.run(); }

Status announce_run(const IntendedRun& run, RunChannel& channel) {
  for (auto& text : federation::config_warnings(run.config)) channel.warn(std::move(text));
  HIPPOCRYPT_TRY(auto of_start, federation::start_warnings(run.config));
  for (auto& text : of_start) channel.warn(std::move(text));
  say_spending(run, channel);
  std::string toy_model;
  for (const std::size_t hospital : run.hospitals) {
    if (toy_model.empty()) toy_model = toy_model_warning(run.config, hospital);
  }
  if (!toy_model.empty()) channel.warn(toy_model);
  const bool must_ask = !toy_model.empty() && !run.resumed;
  if (!channel.stop() && (!must_ask || channel.confirm("Spend the budget on the toy model?"))) {
    return {};
  }
  return Error{Errc::cancelled, "stopped before the run began; nothing was charged"};
}

bool is_any_capped(const IntendedRun& run) {
  return std::ranges::any_of(run.is_capped,
                             [](std::optional<bool> one) { return one.value_or(false); });
}

}  // namespace hippocrypt::app
