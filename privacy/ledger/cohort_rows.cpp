#include "privacy/ledger/cohort_rows.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>

namespace hippocrypt::privacy {

std::vector<std::string> cohorts_of(const LedgerEntry& entry) {
  std::vector<std::string> names;
  names.reserve(entry.cohorts.size());
  for (const CohortLimit& one : entry.cohorts) names.push_back(one.cohort);
  return cohorts_or_first(std::move(names));
}

bool is_of_cohort(const LedgerEntry& entry, const std::string& cohort) {
  return entry.cohorts.empty() ? cohort == first_cohort : limit_in(entry, cohort).has_value();
}

std::optional<double> limit_in(const LedgerEntry& entry, const std::string& cohort) {
  const auto found = std::ranges::find(entry.cohorts, cohort, &CohortLimit::cohort);
  return found == entry.cohorts.end() ? std::nullopt : std::optional{found->limit};
}

std::vector<std::string> cohorts_in(std::span<const LedgerRow> rows) {
  std::vector<std::string> names;
  for (const LedgerRow& row : rows) {
    if (!spends_budget(row.entry)) continue;
    for (std::string& name : cohorts_of(row.entry)) {
      if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
    }
  }
  return cohorts_or_first(std::move(names));
}

std::vector<LedgerRow> rows_of_cohort(std::span<const LedgerRow> rows, const std::string& cohort) {
  std::vector<LedgerRow> own;
  std::ranges::copy_if(rows, std::back_inserter(own),
                       [&cohort](const LedgerRow& row) { return is_of_cohort(row.entry, cohort); });
  return own;
}

RecordedLimits::RecordedLimits(std::span<const LedgerRow> rows) {
  for (const LedgerRow& row : rows) add(row.entry);
}

void RecordedLimits::add(const LedgerEntry& entry) {
  if (entry.cohorts.empty()) return;
  Limit lowest{HUGE_VAL, entry.delta, HUGE_VAL};
  for (const CohortLimit& one : entry.cohorts) {
    limits_[one.cohort] = {one.limit, entry.delta, one.collusion_limit};
    lowest.epsilon = std::min(lowest.epsilon, one.limit);
    lowest.collusion = std::min(lowest.collusion, one.collusion_limit);
  }
  newest_ = lowest;
}

std::optional<RecordedLimits::Limit> RecordedLimits::before(const std::string& cohort) const {
  const auto found = limits_.find(cohort);
  return found == limits_.end() ? newest_ : found->second;
}

std::optional<double> RecordedLimits::of(const std::string& cohort) const {
  const auto found = limits_.find(cohort);
  return found == limits_.end() ? std::nullopt : std::optional{found->second.epsilon};
}

std::optional<double> RecordedLimits::collusion_of(const std::string& cohort) const {
  const auto found = limits_.find(cohort);
  if (found == limits_.end() || std::isinf(found->second.collusion)) return std::nullopt;
  return found->second.collusion;
}

std::vector<CohortLimit> RecordedLimits::for_run(std::span<const std::string> cohorts,
                                                 double budget, bool is_default,
                                                 double collusion_budget) const {
  std::vector<CohortLimit> limits;
  for (const std::string& cohort : cohorts) {
    const std::optional<Limit> old = before(cohort);
    const double collusion =
        std::isinf(collusion_budget) && old ? old->collusion : collusion_budget;
    double& limit = limits.emplace_back(CohortLimit{cohort, budget, collusion}).limit;
    if (!is_default) continue;
    const std::optional<double> recorded = of(cohort);
    if (recorded && std::isfinite(*recorded)) limit = *recorded;
    if (!recorded && newest_) limit = std::min(limit, newest_->epsilon);
  }
  return limits;
}

std::vector<LimitRaise> RecordedLimits::raised_by(std::span<const CohortLimit> limits,
                                                  double delta) const {
  std::vector<LimitRaise> raises;
  for (const CohortLimit& one : limits) {
    const bool is_new = !limits_.contains(one.cohort);
    const std::optional<Limit> old = before(one.cohort);
    if (!old) continue;
    if (one.limit > old->epsilon || (delta > old->delta && std::isfinite(old->epsilon)))
      raises.push_back({one.cohort, old->epsilon, one.limit, old->delta, delta, is_new});
    if (one.collusion_limit > old->collusion) {
      raises.push_back(
          {one.cohort, old->collusion, one.collusion_limit, old->delta, delta, is_new, true});
    }
  }
  return raises;
}

}  // namespace hippocrypt::privacy
