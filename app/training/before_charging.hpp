#pragma once
// What every run checks, says and asks before it contacts a party, creates a run folder or charges
// an account.

#include <cstddef>
#include <filesystem>
#include <optional>
#include <span>
#include <vector>

#include "app/planning/run_dependencies.hpp"
#include "app/training/run_channel.hpp"
#include "federation/client/data/run_notes.hpp"
#include "federation/plan/budget_forecast.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct IntendedRun {
  const federation::FederationConfig& config;
  federation::RunNotes& notes;
  std::vector<std::size_t> hospitals;            ///< that this process trains for
  std::optional<std::filesystem::path> resumed;  ///< the folder of the run that continues
  bool is_training = false;  ///< `train` prints the whole report, and needs its one hospital
  bool is_joining = false;
  std::filesystem::path first_adapter = {};  ///< that RunOptions::from_adapter names
};

/// Holds, by hospital, what a run will charge to each account.
using HospitalForecasts = std::map<std::size_t, federation::BudgetForecast>;

/// Reads each hospital's notes, and says who the patients of a real account are. Refuses a doubt
/// about the patient, a resumed run whose notes are now read differently, an account's notes in a
/// run that would not charge it, and what inspect_accounts refuses. Other notes or ledgers that
/// cannot be read are left to the run, where they fail only their own hospital.
/// Errors: invalid_config, mismatch; with is_training, those of RunNotes::of.
Status check_notes(const IntendedRun& run, RunChannel& channel);

/// Applies the rule for the models that the result depends on, and tells its notices. A
/// resumed run that is already not private continues. Errors: those of find_dependencies,
/// admit_dependencies and check_account_of_start.
Result<RunDependencies> check_dependencies(const IntendedRun& run, RunChannel& channel);

/// Refuses a run that would make the epsilon of a privacy account infinite. Errors: invalid_config.
Status check_accounts_stay_finite(const IntendedRun& run);

/// Tells the warnings of the configuration and of a count, and what the run leaves of each budget.
/// A new run that would spend it on a toy model must be confirmed. An overridden overlap is then
/// recorded. Errors: budget_exhausted (a new run cannot reach a step of learning), cancelled, io.
Result<HospitalForecasts> announce_run(const IntendedRun& run, std::span<const Notice> of_count,
                                       RunChannel& channel);

/// Returns whether privacy.patients leaves out patients of any hospital. Notes that cannot be read
/// are not trained on, so they do not count.
bool is_any_capped(const IntendedRun& run);

}  // namespace hippocrypt::app
