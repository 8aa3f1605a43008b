#include "app/training/account_limits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "app/planning/run_plan.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/quorum.hpp"
#include "federation/common/run_record.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/registry/cohort_members.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the hospital's part in the run that charged the last row, if that run is in `runs`.
std::optional<federation::HospitalRecord> part_in_last_run(std::span<const privacy::LedgerRow> rows,
                                                           const std::filesystem::path& runs,
                                                           const std::filesystem::path& ledger) {
  while (!rows.empty() && is_withdrawal(rows.back().entry)) rows = rows.first(rows.size() - 1);
  if (rows.empty()) return std::nullopt;
  const auto record = federation::load_run_record(runs / rows.back().entry.run);
  if (!record) return std::nullopt;
  for (const federation::HospitalRecord& hospital : record->hospitals) {
    if (hospital.ledger == ledger) return hospital;
  }
  return std::nullopt;
}

bool has_other_cohorts(const privacy::StatedRun& run, const std::vector<std::string>& own) {
  return privacy::cohorts_or_first(run.cohorts) != own;
}

void take_recorded_collusion_limit(const federation::FederationConfig& config,
                                   std::span<const privacy::LedgerRow> rows,
                                   const std::optional<federation::HospitalRecord>& last,
                                   federation::HospitalConfig& hospital) {
  const auto limits = privacy::RecordedLimits{rows}.for_run(config.charged_cohorts(), 1, true);
  double limit =
      std::ranges::min(limits, {}, &privacy::CohortLimit::collusion_limit).collusion_limit;
  if (std::isinf(limit) && last) limit = last->collusion_budget;
  if (std::isfinite(limit)) hospital.collusion_budget = limit;
}

void take_recorded_limit(const federation::FederationConfig& config,
                         std::span<const privacy::LedgerRow> rows,
                         const std::optional<federation::HospitalRecord>& last,
                         federation::HospitalConfig& hospital) {
  const auto has_limit = [](const privacy::LedgerRow& row) { return !row.entry.cohorts.empty(); };
  if (last && std::isfinite(last->budget) && config.named_cohorts().empty() &&
      std::ranges::none_of(rows, has_limit))
    hospital.budget = last->budget;
  const auto limits =
      privacy::RecordedLimits{rows}.for_run(config.charged_cohorts(), config.privacy.budget, true);
  hospital.account_limit = std::ranges::max(limits, {}, &privacy::CohortLimit::limit).limit;
}

bool reaches_end(const federation::FederationConfig& config,
                 const federation::BudgetForecast& forecast) {
  if (config.evaluation.only) return forecast.evaluations > 0 || forecast.covers_evaluations();
  return forecast.covers_run();
}

Error hopeless_run(const federation::FederationConfig& config, std::size_t hospital,
                   const federation::BudgetForecast& forecast) {
  const char* key = forecast.short_collusion_budget ? "collusion_budget" : "budget";
  const bool is_untouched = forecast.before.epsilon == 0;
  const privacy::Spending spent{forecast.before.epsilon, forecast.collusion_before,
                                forecast.budget};
  return {
      Errc::budget_exhausted,
      fmt::format(
          "{} has {}, and what is left of its {} covers {}, so the run does not start "
          "and nothing is charged; {}lower privacy.epsilon, or state a higher "
          "privacy.{}",
          privacy::spending_subject(config.hospitals[hospital].name, forecast.cohorts),
          privacy::spent_text(spent), key,
          config.evaluation.only ? "no evaluation"
          : forecast.rounds > 0
              ? fmt::format("only {} of {} rounds", forecast.rounds, forecast.rounds_wanted)
              : "no round",
          is_untouched ? "" : "name a cohort for new patients (`init --cohort`, privacy.cohorts), ",
          key)};
}

}  // namespace

void take_account_limits(federation::FederationConfig& config,
                         std::span<const std::size_t> hospitals,
                         const std::optional<std::filesystem::path>& runs) {
  for (const std::size_t index : hospitals) {
    federation::HospitalConfig& hospital = config.hospitals[index];
    const auto rows = federation::rows_before(config, index);
    if (!rows) continue;  // The run meets the same error, and reports it.
    std::optional<federation::HospitalRecord> last;
    if (runs)
      last = part_in_last_run(*rows, *runs, federation::ledger_of(config.privacy, hospital.name));
    if (config.has_default_budget(hospital)) take_recorded_limit(config, *rows, last, hospital);
    if (std::isinf(config.collusion_budget_of(hospital)))
      take_recorded_collusion_limit(config, *rows, last, hospital);
  }
}

std::vector<std::string> cohorts_to_name(const federation::FederationConfig& config) {
  const auto home = federation::ledger_home(config.privacy.ledger_home);
  if (!home || config.privacy.ledger == federation::LedgerPlace::run) return config.named_cohorts();
  const auto has_later_cohort = [&home](const federation::HospitalConfig& hospital) {
    auto cohorts = privacy::CohortMembers::cohorts_of(*home, hospital.name);
    std::erase(cohorts, privacy::first_cohort);
    return !cohorts.empty();
  };
  return std::ranges::any_of(config.hospitals, has_later_cohort) ? config.charged_cohorts()
                                                                 : config.named_cohorts();
}

Status check_budgets_reach_end(const federation::FederationConfig& config, std::size_t hospitals,
                               const std::map<std::size_t, federation::BudgetForecast>& forecasts) {
  const auto is_short = [&config](const auto& one) { return !reaches_end(config, one.second); };
  const auto first = std::ranges::find_if(forecasts, is_short);
  if (first == forecasts.end()) return {};
  const auto able =
      static_cast<std::size_t>(std::ranges::count_if(forecasts, std::not_fn(is_short)));
  const std::size_t needed = federation::fewest_with_budget(
      hospitals, std::min<std::size_t>(hospitals, quorum_of_run(config)), config.shares_noise());
  if (able >= needed) return {};
  const Error error = hopeless_run(config, first->first, first->second);
  if (hospitals == 1) return error;
  return error.with_detail(
      fmt::format("the run needs {} hospitals to its end, and only {} can pay for that: {}", needed,
                  able, error.detail));
}

Status check_account_of_start(const federation::FederationConfig& config, std::size_t hospital,
                              const privacy::ModelHistory& inherited) {
  if (config.privacy.ledger == federation::LedgerPlace::run) return {};
  const std::string& name = config.hospitals[hospital].name;
  std::vector<std::string> missing;  // the runs that this account must have
  for (const privacy::StatedRun& run : inherited.runs) {
    const auto own = std::ranges::find(run.hospitals, name, &privacy::StatedHospital::name);
    if (run.ledger == "dataset" && own != run.hospitals.end() && own->steps > 0 &&
        has_other_cohorts(run, config.charged_cohorts()))
      missing.push_back(run.run);
  }
  if (missing.empty()) return {};
  const auto rows = federation::rows_before(config, hospital);
  if (!rows) return {};  // The run meets the same error, and reports it.
  for (const privacy::LedgerRow& row : *rows) std::erase(missing, row.entry.run);
  if (missing.empty()) return {};
  return Error{Errc::mismatch,
               fmt::format("the model descends from the run {}, which charged {} on another "
                           "account, so its patients could be taken for a new cohort here; set "
                           "HIPPOCRYPT_HOME or privacy.ledger_home to that run's ledger home",
                           missing.front(), name)};
}

}  // namespace hippocrypt::app
