#include "app/planning/model_forecast.hpp"

#include <cmath>

#include "federation/adapter/adapter_output.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/overlap_record.hpp"

namespace hippocrypt::app {
namespace {

/// Marks what is on record about the account, and what the run will record.
void add_account_weaknesses(const federation::FederationConfig& config,
                            const std::optional<federation::AccountCheck>& account,
                            privacy::StatedHospital& stated) {
  if (config.privacy.ledger == federation::LedgerPlace::run) return;
  const auto known = privacy::known_overlaps_of_ledger(ledger_of(config.privacy, stated.name));
  stated.accounts_overlap = !known.accounts.empty() || (account && !account->overlapping.empty());
  stated.ids_in_doubt =
      has_ids_in_doubt(known, config.charged_cohorts()) || (account && account->are_ids_in_doubt);
  stated.notes_declared_public = !known.public_runs.empty();
}

}  // namespace

std::vector<privacy::StatedHospital> study_hospitals(federation::RunNotes& notes, std::size_t own) {
  const federation::FederationConfig& config = notes.config();
  std::vector<privacy::StatedHospital> hospitals;
  hospitals.reserve(config.hospitals.size());
  for (const auto& hospital : config.hospitals) hospitals.push_back({hospital.name});
  // The checks of the notes and of the account report these errors.
  if (!federation::check_ledger_place(config.privacy)) return hospitals;
  const auto accounts = federation::inspect_accounts(notes, {&own, 1});
  if (accounts && !accounts->empty())
    add_account_weaknesses(config, accounts->front(), hospitals[own]);
  return hospitals;
}

privacy::Statement forecast_statement(const RunPlan& plan, privacy::ModelHistory inherited) {
  std::vector<privacy::StatedHospital> ledgers;
  for (const HospitalPlan& hospital : plan.hospitals) {
    const federation::BudgetForecast& budget = hospital.budget;
    privacy::StatedHospital& stated = ledgers.emplace_back(
        privacy::StatedHospital{.name = hospital.name,
                                .epsilon = budget.at_most,
                                .delta = budget.delta_total,
                                .relation = budget.is_replace_one ? "replace_one" : "add_remove",
                                .no_noise = std::isinf(budget.before.epsilon),
                                .collusion = budget.collusion_at_most});
    add_account_weaknesses(plan.config, hospital.account, stated);
  }
  return planned_statement(plan.config, std::move(inherited), std::move(ledgers));
}

}  // namespace hippocrypt::app
