#include "federation/client/evaluation/counting_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "federation/adapter/adapter_factory.hpp"
#include "federation/client/state/own_account.hpp"
#include "federation/common/spare_steps.hpp"
#include "privacy/accounting/budget_accountant.hpp"
#include "privacy/ledger/cohort_rows.hpp"

namespace hippocrypt::federation {
namespace {

/// Returns the budget for the account's earlier runs, the count and the planned training.
Result<double> budget_for_later_training(const FederationConfig& config, std::size_t hospital) {
  const PlannedTraining& planned = config.evaluation.counting.training;
  if (planned.epsilon == 0) return 0.0;
  HIPPOCRYPT_TRY(const auto place, account_place(config, hospital));
  HIPPOCRYPT_TRY(const auto rows, privacy::HospitalAccount::preview(place));
  privacy::BudgetAccountant account;
  for (const privacy::LedgerRow& row : rows) {
    const auto is_charged = [&row](const std::string& one) { return is_of_cohort(row.entry, one); };
    if (spends_budget(row.entry) && std::ranges::any_of(place.cohorts, is_charged))
      account.add(row.entry.event());
  }
  if (account.steps() == 0) return planned.epsilon;
  account.add({1, config.evaluation.noise_multiplier, 1});
  account.add({config.privacy.sampling_rate, config.privacy.noise_multiplier,
               std::uint64_t{config.run.rounds} * config.run.steps_per_round + spare_steps});
  if (planned.evaluation_noise > 0) account.add({1, planned.evaluation_noise, 1});
  return std::ceil(10 * account.spent(config.privacy.delta).epsilon) / 10;
}

}  // namespace

Result<LocalPlan> make_counting_plan(const FederationConfig& config, HospitalNotes own,
                                     const model::ModelConfig& model_config) {
  HospitalData data;
  data.fingerprint = notes::dataset_fingerprint(own.file.notes);
  data.report.reading = notes::describe(own.file.report);
  for (const auto& unit : own.scored) data.report.notes += unit.size();
  // The units stay empty and are never sampled. A privacy engine needs at least one.
  data.train.resize(std::max<std::size_t>(own.scored.size(), 1));
  const privacy::DpSgdParams params = configured_params(config, own.index, false);
  // An account that cannot be read is reported when it is opened.
  const auto needed = budget_for_later_training(config, own.index);
  const double budget = config.budget_of(config.hospitals[own.index]);
  if (needed && *needed > budget) {
    data.report.warnings.push_back(Notice::warning(
        "budget_short",
        fmt::format("after this count, the planned training needs a budget of {:g}, but this "
                    "hospital's is {:g}; have a larger one approved, or agree on a lower "
                    "privacy.epsilon",
                    *needed, budget)));
  }
  HIPPOCRYPT_TRY(auto adapter, make_initial_adapter(config, model_config));
  return LocalPlan{std::move(data), params, std::move(adapter),
                   std::move(own.participants.identity), std::move(own.scored)};
}

}  // namespace hippocrypt::federation
