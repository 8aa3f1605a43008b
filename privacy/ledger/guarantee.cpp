#include "privacy/ledger/guarantee.hpp"

#include <fmt/core.h>

#include "privacy/ledger/budget_report.hpp"
#include "privacy/ledger/ledger_accountant.hpp"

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
    if (entry.sampler != secret || entry.noise_source != secret) counts.seeded += entry.steps;
    if (entry.relation == NeighbouringRelation::replace_one) counts.replace_one += entry.steps;
    if (entry.noise_multiplier == 0) counts.without_noise += entry.steps;
  }
  return counts;
}

std::vector<std::string> caveats(const StepCounts& steps) {
  std::vector<std::string> lines;
  if (steps.without_noise > 0) {
    lines.push_back(fmt::format("{} of {} steps had no noise, so there is no guarantee",
                                steps.without_noise, steps.all));
  }
  if (steps.seeded > 0) {
    lines.push_back(fmt::format(
        "the sampler was seeded in {} of {} steps, as in a simulation: epsilon does not hold "
        "against anyone who knows the seed, since they know the batches",
        steps.seeded, steps.all));
  }
  if (steps.replace_one > 0) {
    lines.push_back(fmt::format(
        "{} of {} steps are charged as replace_one: the hospital had more patients than "
        "privacy.patients, so removing one lets another take part",
        steps.replace_one, steps.all));
  }
  return lines;
}

Guarantee guarantee_of(std::span<const LedgerRow> rows, double delta) {
  Guarantee guarantee;
  LedgerAccountant accountant;
  for (const LedgerRow& row : rows) {
    if (!spends_budget(row.entry)) continue;
    accountant.add(row.entry);
    // Where a ledger holds both units, only the weaker claim is true.
    if (row.entry.unit == PrivacyUnit::note) guarantee.unit = PrivacyUnit::note;
  }
  guarantee.epsilon = accountant.spent(delta).epsilon;
  guarantee.delta = delta;
  guarantee.delta_total = delta_with_overflow(rows, delta);
  guarantee.steps = count_steps(rows);
  return guarantee;
}

}  // namespace hippocrypt::privacy
