#include "federation/plan/budget_forecast.hpp"

#include <memory>

#include <fmt/format.h>

#include "federation/client/state/account_check.hpp"
#include "federation/client/state/own_account.hpp"
#include "privacy/dp_sgd/dp_account.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::federation {
namespace {

/// Up to so many steps are charged one by one, as a run does, so that the figures agree to the bit.
constexpr std::uint64_t most_single_steps = 256;

/// Returns whether an account could not tell two rows from one with the steps of both.
bool charge_alike(const privacy::LedgerEntry& first, const privacy::LedgerEntry& second) {
  const auto accounted = [](const privacy::LedgerEntry& entry) {
    return std::tie(entry.run, entry.dataset, entry.unit, entry.relation, entry.mechanism,
                    entry.sampling_rate, entry.noise_multiplier, entry.delta,
                    entry.overflow_probability, entry.split, entry.sharing, entry.cohorts);
  };
  return is_dp_sgd(first) && accounted(first) == accounted(second) &&
         first.steps + second.steps <= privacy::max_ledger_steps;
}

/// Rows that count already, in a ledger that charges for nobody. A run's steps become one row.
Result<privacy::Ledger> ledger_with(std::span<const privacy::LedgerRow> rows) {
  std::vector<privacy::LedgerEntry> entries;
  for (const privacy::LedgerRow& row : rows) {
    if (!entries.empty() && charge_alike(entries.back(), row.entry)) {
      entries.back().steps += row.entry.steps;
    } else {
      entries.push_back(row.entry);
    }
  }
  HIPPOCRYPT_TRY(auto ledger, privacy::Ledger::in_memory());
  HIPPOCRYPT_TRY_VOID(ledger.charge_all(entries));
  return ledger;
}

privacy::LedgerEntry planned_entry() {
  privacy::LedgerEntry entry;
  entry.run = entry.hospital = entry.sampler = entry.noise_source = entry.software_version = "plan";
  entry.dataset = sha256(as_bytes("planned data set"));
  return entry;
}

Status check_length(const RunConfig& run) {
  const std::uint64_t steps = std::uint64_t{run.rounds} * run.steps_per_round;
  if (steps <= privacy::max_ledger_rows) return {};
  return Error{Errc::limit_exceeded,
               fmt::format("run.rounds = {} with {} steps each makes {} steps, but a ledger holds "
                           "only {}; plan fewer",
                           run.rounds, run.steps_per_round, steps, privacy::max_ledger_rows)};
}

Status forecast_training(const RunConfig& run, std::uint64_t steps_done,
                         privacy::DpAccount& account, privacy::Ledger& ledger,
                         BudgetForecast& out) {
  const privacy::DpSgdParams& params = account.params();
  const auto rounds_done = static_cast<std::uint32_t>(
      std::min<std::uint64_t>(steps_done / run.steps_per_round, run.rounds));
  out.rounds_wanted = run.rounds - rounds_done;
  // A long run with constant noise is charged many rounds at a time, and fewer when they do not
  // fit.
  const bool is_bulk = params.noise_schedule.kind == StepScheduleKind::constant &&
                       std::uint64_t{out.rounds_wanted} * run.steps_per_round > most_single_steps;
  std::uint32_t at_once = is_bulk ? out.rounds_wanted : 1;
  for (std::uint32_t done = rounds_done; done < run.rounds && at_once > 0;) {
    at_once = std::min(at_once, run.rounds - done);
    const std::uint64_t first = std::max(steps_done, std::uint64_t{done} * run.steps_per_round);
    const std::uint64_t end = (std::uint64_t{done} + at_once) * run.steps_per_round;
    const auto permit = account.permit(done + 1, first, end - first, params.clip);
    if (!permit && permit.error().code != Errc::budget_exhausted) return permit.error();
    if (permit) {
      const std::uint64_t steps = is_bulk ? end - first : 1;
      for (std::uint64_t step = first; step < end; step += steps) {
        HIPPOCRYPT_TRY_VOID(ledger.charge(account.entry(done + 1, step, steps, params.clip)));
      }
      out.rounds += at_once;
      done += at_once;
      out.last_round = done;
    } else if (is_bulk) {
      at_once /= 2;
    } else {
      ++done;  // The hospital skips this round.
    }
  }
  return {};
}

/// Follows all training, which a hospital also puts first.
Status forecast_evaluations(const EvaluationConfig& evaluation, std::uint32_t rounds,
                            std::uint32_t scored_round, privacy::DpAccount& account,
                            BudgetForecast& out) {
  // The adapter of `done` rounds is scored after the steps of the next round.
  for (std::uint32_t done = scored_round; done <= rounds; ++done) {
    if (!evaluation.is_due(done, rounds)) continue;
    ++out.evaluations_wanted;
    auto permit = account.permit(done + 1, 0, 1, evaluation.clip);
    if (!permit && permit.error().code != Errc::budget_exhausted) return permit.error();
    if (!permit) continue;
    HIPPOCRYPT_TRY_VOID(account.charge_lot(*permit, evaluation.clip));
    ++out.evaluations;
  }
  return {};
}

/// Takes the account after the forecast's charges.
double worst_epsilon(const BudgetForecast& forecast, const privacy::DpAccount& account,
                     privacy::LedgerAccountant worst, std::uint64_t repeats) {
  const double limit = std::max(forecast.budget, forecast.after.epsilon);
  // What a short budget pays for depends on the rounds that the hospital takes part in.
  if (!forecast.covers_run() || !forecast.covers_evaluations()) return limit;
  if (repeats == 0 || forecast.steps == 0) return forecast.after.epsilon;
  // An entry for all steps has the least noise of a schedule.
  auto wasted = account.entry(0, 0, account.params().noise_schedule.steps, account.params().clip);
  wasted.steps = repeats;
  worst.add(wasted);
  return std::clamp(worst.spent(forecast.delta).epsilon, forecast.after.epsilon, limit);
}

/// Either budget may be infinite, so both figures are also bounded by all that the run asks for.
/// `worst` holds the forecast's charges, and the evaluations that did not fit.
void bound_both_epsilons(privacy::LedgerAccountant worst, privacy::LedgerEntry round,
                         std::uint64_t repeats, BudgetForecast& out) {
  out.collusion_at_most = out.collusion_after;
  if (!out.collusion_at_most) return;
  privacy::Collusion& second = *out.collusion_at_most;
  round.steps *= out.rounds_wanted - out.rounds;
  if (out.rounds_wanted > 0) round.steps += repeats;
  if (round.steps > 0) worst.add(round);
  const double asked = worst.collusion(out.delta).value_or(second).epsilon;
  second.epsilon = std::max(second.epsilon, std::min(asked, second.budget));
  out.at_most = std::clamp(worst.spent(out.delta).epsilon, out.after.epsilon, out.at_most);
}

/// Returns the forecast with the most that one cohort may reach, after crashes and missed rounds.
BudgetForecast with_bounds(BudgetForecast out, const privacy::DpAccount& account,
                           const privacy::CohortAccount& cohort, const RunConfig& run,
                           const RunProgress& progress, privacy::LedgerEntry evaluation) {
  const privacy::DpSgdParams& params = account.params();
  privacy::LedgerAccountant worst = cohort.accountant;
  out.budget = cohort.limit;
  out.after = worst.spent(out.delta);
  out.at_most = worst_epsilon(out, account, worst, progress.repeats);
  auto round = account.entry(0, 0, params.noise_schedule.steps, params.clip);
  round.steps = run.steps_per_round;
  if (!out.covers_run() && std::isfinite(account.collusion_budget()) &&
      worst.account_for(round).fits(round.event(), out.delta, out.budget)) {
    out.short_collusion_budget = account.collusion_budget();
  }
  evaluation.steps = out.evaluations_wanted - out.evaluations;
  if (!out.covers_evaluations()) worst.add(evaluation);
  bound_both_epsilons(std::move(worst), std::move(round), progress.repeats, out);
  return out;
}

}  // namespace

Result<std::vector<privacy::LedgerRow>> rows_before(const FederationConfig& config,
                                                    std::size_t hospital) {
  if (config.privacy.ledger == LedgerPlace::run) return std::vector<privacy::LedgerRow>{};
  HIPPOCRYPT_TRY(const auto place, account_place(config, hospital));
  return privacy::HospitalAccount::preview(place);
}

Result<BudgetForecast> forecast_budget(const RunConfig& run, PrivacyUnit unit,
                                       const privacy::DpSgdParams& params,
                                       std::span<const privacy::LedgerRow> before,
                                       const RunProgress& progress,
                                       const EvaluationConfig& evaluation) {
  HIPPOCRYPT_TRY_VOID(params.check());
  HIPPOCRYPT_TRY_VOID(check_length(run));
  const auto entry = progress.last_entry != nullptr ? *progress.last_entry : planned_entry();
  const privacy::DatasetId dataset{entry.dataset, unit, 1};
  HIPPOCRYPT_TRY(auto ledger, ledger_with(before));
  const std::size_t earlier_rows = ledger.rows().size();
  const auto account_with = [&](const privacy::DpSgdParams& given) {
    return privacy::DpAccount{given, ledger, dataset, entry, [] { return 0; }};
  };
  privacy::DpAccount account = account_with(params);
  privacy::DpAccount scoring = account_with(evaluation_params(evaluation, params));
  HIPPOCRYPT_TRY_VOID(account.absorb());
  BudgetForecast out;
  out.raises = account.raises();
  const auto only_first = privacy::cohorts_or_first({});
  if (params.cohorts != only_first || privacy::cohorts_in(before) != only_first)
    out.cohorts = params.cohorts;
  out.before = account.spent();
  out.collusion_before = account.collusion();
  out.steps_before = account.steps();
  out.is_replace_one = params.relation == privacy::NeighbouringRelation::replace_one;
  if (const EvaluationConfig* count = progress.count) {
    const privacy::DpAccount counting = account_with(evaluation_params(*count, params));
    HIPPOCRYPT_TRY_VOID(ledger.charge(counting.entry(1, 0, 1, count->clip)));
  }
  if (!evaluation.only)
    HIPPOCRYPT_TRY_VOID(forecast_training(run, progress.steps, account, ledger, out));
  if (evaluation.is_enabled()) {
    HIPPOCRYPT_TRY_VOID(forecast_evaluations(evaluation, evaluation.only ? 0 : run.rounds,
                                             progress.scored_round, scoring, out));
  }
  out.after = account.spent();
  out.collusion_after = account.collusion();
  out.delta = params.delta;
  out.delta_total = account.delta_total();
  out.budget = account.budget();
  out.steps = account.steps() - out.steps_before;
  const BudgetForecast planned = out;
  for (const privacy::CohortAccount& cohort : account.cohorts()) {
    const BudgetForecast own = with_bounds(planned, account, cohort, run, progress,
                                           scoring.entry(0, 0, 1, evaluation.clip));
    out.at_most = std::max(out.at_most, own.at_most);
    out.collusion_at_most = worse_collusion(out.collusion_at_most, own.collusion_at_most, 0);
    if (own.short_collusion_budget) out.short_collusion_budget = own.short_collusion_budget;
  }
  out.rows_before = before.size();
  for (const privacy::LedgerRow& row : ledger.rows().subspan(earlier_rows)) {
    if (spends_budget(row.entry)) out.planned.push_back(row.entry);
  }
  return out;
}

Result<BudgetForecast> forecast_account(RunNotes& run_notes, std::size_t hospital,
                                        const RunProgress& progress) {
  const FederationConfig& config = run_notes.config();
  HIPPOCRYPT_TRY(auto rows, rows_before(config, hospital));
  const auto before = with_reserved_charges(std::move(rows), progress.reserved);
  const bool needs_split =
      (config.evaluation.is_enabled() && !before.empty()) ||
      std::ranges::any_of(before, privacy::is_evaluation, &privacy::LedgerRow::entry);
  const HospitalNotes* own = nullptr;
  if (needs_split || config.privacy.patients > 0) {
    HIPPOCRYPT_TRY(own, run_notes.of(hospital));
  }
  auto params = configured_params(config, hospital, own != nullptr && own->is_capped());
  params.split = needs_split ? charged_split(config, *own) : privacy::PatientSplit::of_run;
  return forecast_budget(config.run, config.privacy.unit, params, before, progress,
                         config.evaluation);
}

std::string spending_sentence(const std::string& hospital, const BudgetForecast& forecast) {
  const std::string subject = privacy::spending_subject(hospital, forecast.cohorts);
  std::string text =
      fmt::format("{}: this run takes its {}", subject,
                  privacy::spending_range({forecast.before.epsilon, forecast.collusion_before},
                                          forecast.at_most));
  const std::string planned = privacy::spent_cell({forecast.after.epsilon});
  if (planned != privacy::spent_cell({forecast.at_most}))
    text += fmt::format(" at most ({} if it goes as planned)", planned);
  if (forecast.is_replace_one) text += ", charged as replace_one";
  text += std::isinf(forecast.budget)
              ? ", and it has no budget that limits this"
              : fmt::format(", so {:.2f} of its budget of {:g} will be left",
                            std::floor(forecast.left() * 100) / 100, forecast.budget);
  if (forecast.collusion_at_most)
    text += "; " + privacy::collusion_remark(*forecast.collusion_at_most);
  return text + "; this is final";
}

std::string raise_words(const privacy::LimitRaise& raise) {
  const auto limit = [&raise](double epsilon, double delta) {
    return raise.from_delta == raise.to_delta ? fmt::format("{:g}", epsilon)
                                              : privacy::limit_text(epsilon, delta);
  };
  const std::string from = limit(raise.from, raise.from_delta),
                    to = limit(raise.to, raise.to_delta);
  return fmt::format("raises the {} from {} to {} for the {}cohort {}",
                     raise.is_collusion ? "collusion_budget" : "limit", from, to,
                     raise.is_new_cohort ? "new " : "", raise.cohort);
}

std::vector<Notice> raise_notices(const std::string& hospital, const BudgetForecast& forecast) {
  std::vector<Notice> notices;
  notices.reserve(forecast.raises.size());
  for (const privacy::LimitRaise& raise : forecast.raises) {
    notices.push_back(Notice::warning(
        "limit_raised",
        fmt::format("{}: this run {}; its ledger records that", hospital, raise_words(raise))));
  }
  return notices;
}

std::string skipped_evaluations_sentence(const std::string& hospital,
                                         const BudgetForecast& forecast) {
  return fmt::format(
      "the budget of {} covers {} of this run's {} evaluations; agree on a lower "
      "evaluation.epsilon, or have a larger budget approved",
      hospital, forecast.evaluations, forecast.evaluations_wanted);
}

}  // namespace hippocrypt::federation
