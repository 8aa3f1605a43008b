#include "privacy/dp_sgd/dp_account.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "hippocrypt/check.hpp"
#include "privacy/ledger/budget_report.hpp"
#include "privacy/statement/refusals.hpp"

namespace hippocrypt::privacy {

DpAccount::DpAccount(const DpSgdParams& params, Ledger& ledger, const DatasetId& dataset,
                     LedgerEntry entry_template, UnixClock clock,
                     const std::shared_ptr<PldWorkspace>& workspace)
    : params_{params},
      ledger_{&ledger},
      dataset_{dataset},
      template_{std::move(entry_template)},
      clock_{std::move(clock)},
      accountant_{workspace} {}

LedgerEntry DpAccount::entry(std::uint64_t round, std::uint64_t first_step, std::uint64_t steps,
                             double clip) const {
  LedgerEntry entry = template_;
  entry.round = round;
  entry.dataset = dataset_.fingerprint;
  entry.unit = dataset_.unit;
  entry.mechanism = params_.mechanism;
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
  return entry;
}

Status DpAccount::absorb(std::span<const LedgerRow> rows) {
  for (; rows_absorbed_ < rows.size(); ++rows_absorbed_) {
    const LedgerRow& row = rows[rows_absorbed_];
    if (!spends_budget(row.entry)) continue;
    if (row.entry.unit != dataset_.unit) {
      return Error{
          Errc::mismatch,
          fmt::format("row {} of the ledger protects each {}, but this run protects each {}, and "
                      "their epsilons do not add up; keep to one unit, or, if no patient is in "
                      "both, give this run its own ledger home (privacy.ledger_home)",
                      row.id, to_string(row.entry.unit), to_string(dataset_.unit))};
    }
    accountant_.add(row.entry);
    ++rows_counted_;
  }
  return {};
}

Status DpAccount::check_collusion_fits(const LedgerEntry& planned, const std::string& what) {
  if (!planned.sharing.is_shared() && !accountant_.has_shared_noise()) return {};
  BudgetAccountant& account = accountant_.collusion_account_for(planned);
  const SampledGaussian event = planned.collusion_event();
  if (account.fits(event, params_.delta, params_.collusion_budget)) return {};
  return Error{Errc::budget_exhausted,
               over_collusion_budget(
                   what, {account.spent(params_.delta).epsilon, {}, params_.collusion_budget},
                   account.spent_with(event, 1, params_.delta).epsilon, params_.delta)};
}

Status DpAccount::check_fits(const LedgerEntry& planned, const std::string& what) {
  BudgetAccountant& account = accountant_.account_for(planned);
  if (account.fits(planned.event(), params_.delta, params_.budget))
    return check_collusion_fits(planned, what);
  const SpentEpsilon after = account.spent_with(planned.event(), 1, params_.delta);
  const Spending before{account.spent(params_.delta).epsilon, accountant_.collusion(params_.delta),
                        params_.budget};
  return Error{Errc::budget_exhausted, over_budget(what, before, after, params_.delta)};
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

Result<std::uint64_t> DpAccount::charge_lot(RoundPermit& permit, double clip) {
  const LedgerEntry planned = entry(permit.round, permit.next_step, 1, clip);
  const auto admit = [&](std::span<const LedgerRow> rows) -> Status {
    HIPPOCRYPT_TRY_VOID(absorb(rows));
    if (rows_counted_ == permit.rows_counted) return {};  // as the round was looked at
    return check_fits(planned, fmt::format("another batch of round {}", permit.round));
  };
  HIPPOCRYPT_TRY(const LedgerRow row, ledger_->charge_if(planned, admit));
  ++permit.rows_counted;
  ++permit.next_step;
  HIPPOCRYPT_TRY_VOID(absorb());
  if (dataset_.on_charge) HIPPOCRYPT_TRY_VOID(dataset_.on_charge(row.id, row.hash));
  return row.id;
}

SpentEpsilon DpAccount::spent() {
  static_cast<void>(absorb());  // as in status()
  return accountant_.spent(params_.delta);
}

std::optional<Collusion> DpAccount::collusion() {
  static_cast<void>(absorb());  // as in status()
  std::optional<Collusion> second = accountant_.collusion(params_.delta);
  if (second) second->budget = params_.collusion_budget;
  return second;
}

double DpAccount::delta_total() const {
  return delta_with_overflow(ledger_->rows(), params_.delta);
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
  status.spent = accountant_.spent(params_.delta);
  status.delta = params_.delta;
  status.delta_total = delta_total();
  status.budget = params_.budget;
  status.remaining = std::max(0.0, params_.budget - status.spent.epsilon);
  status.steps = steps();
  status.rounds_that_fit =
      accountant_.rounds_that_fit(round, params_.delta, params_.budget, params_.collusion_budget);
  status.collusion = collusion();
  return status;
}

}  // namespace hippocrypt::privacy
