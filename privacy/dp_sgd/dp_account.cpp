#include "privacy/dp_sgd/dp_account.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "hippocrypt/check.hpp"
#include "privacy/accounting/overflow.hpp"
#include "privacy/statement/refusals.hpp"

namespace hippocrypt::privacy {

DpAccount::DpAccount(const DpSgdParams& params, Ledger& ledger, const DatasetId& dataset,
                     LedgerEntry entry_template, UnixClock clock)
    : params_{params},
      ledger_{&ledger},
      dataset_{dataset},
      template_{std::move(entry_template)},
      clock_{std::move(clock)},
      delta_total_{params.delta} {
  HIPPOCRYPT_CHECK(!params_.cohorts.empty());
  for (const std::string& cohort : params_.cohorts)
    cohorts_.push_back({cohort, params_.budget, LedgerAccountant{}});
}

std::vector<CohortLimit> DpAccount::limits() const {
  return recorded_.for_run(params_.cohorts, params_.budget, params_.is_budget_default,
                           params_.collusion_budget);
}

double DpAccount::collusion_budget() const {
  return std::ranges::min(limits(), {}, &CohortLimit::collusion_limit).collusion_limit;
}

LedgerEntry DpAccount::entry(std::uint64_t round, std::uint64_t first_step, std::uint64_t steps,
                             double clip) const {
  LedgerEntry entry = template_;
  entry.round = round;
  entry.dataset = dataset_.fingerprint;
  entry.unit = dataset_.unit;
  entry.mechanism = params_.mechanism_at(first_step);
  entry.split = params_.split;
  entry.relation = params_.relation;
  entry.sharing = params_.sharing;
  entry.roster = params_.sharing.is_shared() ? params_.roster : Hash256{};
  entry.sampling_rate = params_.sampling_rate;
  entry.noise_multiplier = params_.smallest_multiplier(first_step, steps);
  entry.clip = clip;
  entry.steps = steps;
  entry.delta = params_.delta;
  entry.overflow_probability = params_.overflow_probability;
  entry.unix_time_s = clock_();
  entry.cohorts = limits();
  return entry;
}

Status DpAccount::absorb(std::span<const LedgerRow> rows) {
  for (; rows_absorbed_ < rows.size(); ++rows_absorbed_) {
    const LedgerRow& row = rows[rows_absorbed_];
    recorded_.add(row.entry);
    if (!spends_budget(row.entry)) continue;
    if (row.entry.unit != dataset_.unit) {
      return Error{
          Errc::mismatch,
          fmt::format("row {} of the ledger protects each {}, but this run protects each {}, and "
                      "their epsilons do not add up; keep to one unit, or, if no patient is in "
                      "both, give this run an account of another name",
                      row.id, to_string(row.entry.unit), to_string(dataset_.unit))};
    }
    bool is_counted = false;
    for (CohortAccount& own : cohorts_) {
      if (!is_of_cohort(row.entry, own.cohort)) continue;
      own.accountant.add(row.entry);
      is_counted = true;
    }
    if (!is_counted) continue;
    ++rows_counted_;
    if (is_dp_sgd(row.entry))
      delta_total_ += overflow_delta(row.entry.overflow_probability, row.entry.steps);
  }
  const std::vector<CohortLimit> now = limits();
  for (std::size_t i = 0; i < now.size(); ++i) cohorts_[i].limit = now[i].limit;
  return {};
}

Status DpAccount::check_collusion_fits(LedgerAccountant& accountant, const LedgerEntry& planned,
                                       const std::string& what) const {
  if (!planned.sharing.is_shared() && !accountant.has_shared_noise()) return {};
  BudgetAccountant& account = accountant.collusion_account_for(planned);
  const SampledGaussian event = planned.collusion_event();
  if (account.fits(event, params_.delta, collusion_budget())) return {};
  return Error{
      Errc::budget_exhausted,
      over_collusion_budget(what, {account.spent(params_.delta).epsilon, {}, collusion_budget()},
                            account.spent_with(event, 1, params_.delta).epsilon, params_.delta)};
}

Status DpAccount::check_fits(const LedgerEntry& planned, const std::string& what) {
  for (auto& [cohort, limit, accountant] : cohorts_) {
    const bool is_only_cohort = cohorts_.size() == 1 && cohort == first_cohort;
    const std::string subject =
        is_only_cohort ? what : fmt::format("in the cohort {}, {}", cohort, what);
    BudgetAccountant& account = accountant.account_for(planned);
    if (!account.fits(planned.event(), params_.delta, limit)) {
      const SpentEpsilon after = account.spent_with(planned.event(), 1, params_.delta);
      const Spending before{account.spent(params_.delta).epsilon,
                            accountant.collusion(params_.delta), limit};
      return Error{Errc::budget_exhausted, over_budget(subject, before, after, params_.delta)};
    }
    HIPPOCRYPT_TRY_VOID(check_collusion_fits(accountant, planned, subject));
  }
  return {};
}

Result<RoundPermit> DpAccount::permit(std::uint64_t round, std::uint64_t first_step,
                                      std::uint64_t steps, double clip) {
  const LedgerEntry planned = entry(round, first_step, steps, clip);
  HIPPOCRYPT_TRY_VOID(planned.check());
  HIPPOCRYPT_TRY_VOID(ledger_->refresh());
  HIPPOCRYPT_TRY_VOID(absorb());
  if (steps > max_ledger_rows - std::min<std::uint64_t>(max_ledger_rows, ledger_->rows().size())) {
    return Error{
        Errc::limit_exceeded,
        fmt::format(
            "round {} needs {} rows, one per step, but the ledger already holds {} of at most {}",
            round, steps, ledger_->rows().size(), max_ledger_rows)};
  }
  HIPPOCRYPT_TRY_VOID(check_fits(
      planned, is_evaluation(planned) ? "the evaluation" : fmt::format("round {}", round)));
  return RoundPermit{round, rows_counted_, first_step};
}

Status DpAccount::record_raise(std::uint64_t round) {
  if (raises().empty()) return {};
  LedgerEntry raise = entry(round, 0, 0, params_.clip);
  raise.mechanism = Mechanism::limit_raised;
  raise.sampling_rate = 1;
  raise.sharing = {};
  raise.roster = {};
  HIPPOCRYPT_TRY_VOID(ledger_->charge(raise));
  return absorb();
}

Result<std::uint64_t> DpAccount::charge_lot(RoundPermit& permit, double clip) {
  for (;;) {
    HIPPOCRYPT_TRY_VOID(record_raise(permit.round));
    const LedgerEntry planned = entry(permit.round, permit.next_step, 1, clip);
    bool is_outdated = false;  // Another process has changed a limit that the row would repeat.
    const auto admit = [&](std::span<const LedgerRow> rows) -> Status {
      HIPPOCRYPT_TRY_VOID(absorb(rows));
      is_outdated = planned.cohorts != limits() || !raises().empty();
      if (is_outdated) return Error{Errc::stale, "a limit has changed"};
      if (rows_counted_ == permit.rows_counted) return {};  // as the round was looked at
      return check_fits(planned, fmt::format("another batch of round {}", permit.round));
    };
    const Result<LedgerRow> row = ledger_->charge_if(planned, admit);
    if (is_outdated) continue;
    if (!row) return row.error();
    ++permit.rows_counted;
    ++permit.next_step;
    HIPPOCRYPT_TRY_VOID(absorb());
    if (dataset_.on_charge) HIPPOCRYPT_TRY_VOID(dataset_.on_charge(row->id, row->hash));
    return row->id;
  }
}

CohortAccount& DpAccount::costliest() {
  static_cast<void>(absorb());  // as in status()
  if (cohorts_.size() == 1) return cohorts_.front();
  return *std::ranges::max_element(cohorts_, {}, [this](CohortAccount& one) {
    return one.accountant.spent(params_.delta).epsilon;
  });
}

SpentEpsilon DpAccount::spent() { return costliest().accountant.spent(params_.delta); }

double DpAccount::budget() { return costliest().limit; }

std::optional<Collusion> DpAccount::collusion() {
  static_cast<void>(absorb());  // as in status()
  std::optional<Collusion> second;
  for (CohortAccount& own : cohorts_) {
    if (own.accountant.has_shared_noise())
      second = worse_collusion(second, own.accountant.collusion(params_.delta), spent().epsilon);
  }
  if (second) second->budget = collusion_budget();
  return second;
}

BudgetStatus DpAccount::status(std::uint64_t steps_per_round) {
  HIPPOCRYPT_CHECK(steps_per_round > 0 && steps_per_round <= max_ledger_steps);
  // The unit of every row was checked when the row was absorbed or will be by permit, which is the
  // one that refuses; what is shown until then counts only what agrees.
  static_cast<void>(absorb());
  // With a schedule the least private steps are counted, so that never too many rounds are shown.
  LedgerEntry round = entry(0, 0, params_.noise_schedule.steps, params_.clip);
  round.steps = steps_per_round;
  BudgetStatus status;
  status.spent = spent();
  status.delta = params_.delta;
  status.delta_total = delta_total();
  status.budget = budget();
  status.remaining = std::max(0.0, status.budget - status.spent.epsilon);
  status.steps = steps();
  status.rounds_that_fit = UINT64_MAX;
  for (auto& [cohort, limit, accountant] : cohorts_) {
    status.rounds_that_fit =
        std::min(status.rounds_that_fit,
                 accountant.rounds_that_fit(round, params_.delta, limit, collusion_budget()));
  }
  status.collusion = collusion();
  return status;
}

}  // namespace hippocrypt::privacy
