#include "privacy/ledger/guarantee.hpp"

#include <algorithm>

#include "privacy/ledger/budget_report.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/ledger/ledger_accountant.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::privacy {

NeighbouringRelation StepCounts::relation() const {
  return replace_one > 0 ? NeighbouringRelation::replace_one : NeighbouringRelation::add_remove;
}

StepCounts count_steps(std::span<const LedgerRow> rows) {
  constexpr std::string_view secret = "system_random";
  StepCounts counts;
  for (const LedgerRow& row : rows) {
    const LedgerEntry& entry = row.entry;
    if (!is_dp_sgd(entry)) continue;
    counts.all += entry.steps;
    // With every unit in every batch, the sampler has no secret to keep.
    const bool shows_batches = entry.sampler != secret && entry.sampling_rate < 1;
    if (shows_batches || entry.noise_source != secret) counts.seeded += entry.steps;
    if (entry.relation == NeighbouringRelation::replace_one) counts.replace_one += entry.steps;
    if (entry.noise_multiplier == 0) counts.without_noise += entry.steps;
  }
  return counts;
}

std::vector<std::string> caveats(const StepCounts& steps) {
  return step_caveats(steps.all, steps.without_noise, steps.seeded, steps.replace_one);
}

Guarantee guarantee_of(std::span<const LedgerRow> rows, double delta) {
  Guarantee guarantee;
  guarantee.delta = guarantee.delta_total = delta;
  for (const std::string& cohort : cohorts_in(rows)) {
    const std::vector<LedgerRow> own = rows_of_cohort(rows, cohort);
    LedgerAccountant accountant;
    for (const LedgerRow& row : own) {
      if (!spends_budget(row.entry)) continue;
      accountant.add(row.entry);
      // Where a ledger holds both units, only the weaker claim is true.
      if (row.entry.unit == PrivacyUnit::note) guarantee.unit = PrivacyUnit::note;
    }
    if (const double spent = accountant.spent(delta).epsilon; spent >= guarantee.epsilon) {
      guarantee.epsilon = spent;
      guarantee.cohort = cohort;
    }
    guarantee.collusion =
        worse_collusion(guarantee.collusion, accountant.collusion(delta), guarantee.epsilon);
    guarantee.delta_total = std::max(guarantee.delta_total, delta_with_overflow(own, delta));
  }
  guarantee.steps = count_steps(rows);
  return guarantee;
}

double epsilon_of_all_cohorts(std::span<const LedgerRow> rows, double delta) {
  LedgerAccountant accountant;
  for (const LedgerRow& row : rows) {
    if (spends_budget(row.entry)) accountant.add(row.entry);
  }
  return accountant.sequential_epsilon(delta);
}

}  // namespace hippocrypt::privacy
