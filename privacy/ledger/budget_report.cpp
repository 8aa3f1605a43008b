#include "privacy/ledger/budget_report.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>

#include <fmt/core.h>

#include "privacy/accounting/overflow.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/ledger/ledger_accountant.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/spending.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::privacy {
namespace {

/// What another round like the last one costs at most: all its steps with the least of its noise.
LedgerEntry last_round(LedgerEntry round, const std::vector<BudgetReportRow>& rows) {
  round.steps = rows.back().steps;
  for (std::size_t i = rows.size() - 1; i-- > 0 && rows[i].is_of_the_round_of(rows.back());) {
    round.steps += rows[i].steps;
    round.noise_multiplier = std::min(round.noise_multiplier, rows[i].noise_multiplier);
    round.sampling_rate = std::max(round.sampling_rate, rows[i].sampling_rate);
  }
  return round;
}

void add_variant(StepVariants& variants, const LedgerEntry& entry) {
  variants.samplers.insert(entry.sampler);
  variants.noise_sources.insert(entry.noise_source);
  variants.clippings.emplace(to_string(entry.clipping));
  variants.noises.emplace(to_string(entry.noise));
}

/// Returns the evaluations that add to the epsilon of training.
std::span<const BudgetReportRow> sequential_evaluations(const BudgetReport& report) {
  if (report.evaluation.is_parallel) return {};
  return report.evaluation.rows;
}

void describe_steps(std::span<const LedgerRow> rows, BudgetReport& report) {
  report.counts = count_steps(rows);
  for (const LedgerRow& row : rows) {
    if (!spends_budget(row.entry)) continue;
    if (row.entry.unit == report.unit) {
      add_variant(report.variants, row.entry);
    } else {
      report.steps_of_other_unit += row.entry.steps;
    }
  }
}

EvaluationSpending evaluation_spending(BudgetHistory& history, double delta) {
  EvaluationSpending spending;
  for (const BudgetReportRow& event : history.events) {
    if (event.kind == AccountEvent::evaluation) spending.rows.push_back(event);
  }
  if (spending.rows.empty()) return spending;
  LedgerAccountant& accountant = history.accountant;
  spending.epsilon = accountant.evaluation_epsilon(delta);
  spending.is_parallel = accountant.is_parallel();
  spending.sequential_epsilon = accountant.sequential_epsilon(delta);
  if (accountant.has_shared_noise())
    spending.sequential_collusion_epsilon = accountant.sequential_collusion_epsilon(delta);
  return spending;
}

/// Takes only the rows of that cohort. `delta` and `given` hold where they record none.
BudgetReport cohort_report(std::span<const LedgerRow> rows, const CohortLimit& given,
                           PrivacyUnit unit, double delta, Figures figures) {
  BudgetHistory history = budget_history(rows, given.cohort, unit, figures);
  LedgerAccountant& accountant = history.accountant;
  BudgetReport report;
  report.cohort = given.cohort;
  report.unit = unit;
  report.delta = history.events.empty() ? delta : history.events.back().delta;
  const RecordedLimits limits{rows};
  report.budget = limits.of(given.cohort).value_or(given.limit);
  const double collusion_budget = limits.collusion_of(given.cohort).value_or(given.collusion_limit);
  describe_steps(rows, report);
  report.evaluation = evaluation_spending(history, report.delta);
  report.history = std::move(history.events);
  std::ranges::copy_if(report.history, std::back_inserter(report.rows),
                       [](const auto& event) { return event.kind == AccountEvent::round; });
  report.spent = accountant.spent(report.delta);
  report.collusion = accountant.collusion(report.delta);
  if (report.collusion) report.collusion->budget = collusion_budget;
  report.steps = accountant.training_steps();
  report.remaining = std::max(0.0, report.budget - report.spent.epsilon);
  report.delta_total = report.history.empty() ? delta : report.history.back().delta_total;
  if (!report.rows.empty()) {
    const auto last = std::ranges::find(rows, report.rows.back().id, &LedgerRow::id);
    report.rounds_that_fit = accountant.rounds_that_fit(
        last_round(last->entry, report.rows), report.delta, report.budget, collusion_budget);
  }
  return report;
}

}  // namespace

const BudgetReportRow* BudgetReport::after_run(const std::string& run) const {
  const auto found = std::ranges::find_last_if(history, [&](const BudgetReportRow& event) {
    return event.is_charge() && event.run == run && event.id <= last_row_of_run;
  });
  return found.empty() ? nullptr : &found.front();
}

std::set<std::uint64_t> BudgetReport::rounds_of_run(const std::string& run) const {
  std::set<std::uint64_t> rounds;
  const BudgetReportRow* last = after_run(run);
  for (const BudgetReportRow& row : rows) {
    if (last != nullptr && row.run_start == last->run_start) rounds.insert(row.round);
  }
  return rounds;
}

bool BudgetReport::has_phases() const {
  return std::ranges::any_of(rows, [](const BudgetReportRow& row) {
    return row.mechanism != Mechanism::poisson_sampled_gaussian;
  });
}

std::vector<SampledGaussian> BudgetReport::events(bool if_all_collude) const {
  std::vector<SampledGaussian> events;
  for (const BudgetReportRow& row : rows)
    events.push_back(if_all_collude ? row.collusion_event() : row.event());
  for (const BudgetReportRow& row : sequential_evaluations(*this)) events.push_back(row.event());
  return events;
}

std::vector<std::string> BudgetReport::caveats() const {
  std::vector<std::string> lines = privacy::caveats(counts);
  if (collusion) lines.push_back(collusion_remark(*collusion));
  if (!evaluation.rows.empty()) lines.push_back(evaluation_remark());
  return lines;
}

std::string BudgetReport::evaluation_remark() const {
  const std::size_t count = evaluation.rows.size();
  if (count == 0) return {};
  std::string text = fmt::format("{} on {} evaluation{}", spent_text({evaluation.epsilon}), count,
                                 count == 1 ? "" : "s");
  if (rows.empty()) return text;
  if (!evaluation.is_parallel) return text + composition_remark(std::nullopt);
  const auto is_of_last_run = [this](const auto& event) { return event.run == history.back().run; };
  if (std::ranges::all_of(history, is_of_last_run)) return text + parallel_remark;
  return text + composition_remark(evaluation.sequential_epsilon) +
         collusion_suffix(evaluation.sequential_collusion_epsilon.value_or(std::nan("")));
}

double delta_with_overflow(std::span<const LedgerRow> rows, double delta) {
  double total = delta;
  for (const LedgerRow& row : rows) {
    if (!is_dp_sgd(row.entry)) continue;
    total += overflow_delta(row.entry.overflow_probability, row.entry.steps);
  }
  return std::min(total, 1.0);
}

Status check_report_terms(double delta, double budget) {
  if (!(delta > 0.0 && delta < 1.0)) {
    return Error{Errc::out_of_range,
                 fmt::format("delta is {}; it must be a value inside (0, 1)", delta)};
  }
  if (!(budget > 0.0)) {
    return Error{Errc::out_of_range,
                 fmt::format("the budget is {}; it must be a value above 0, or infinity", budget)};
  }
  return {};
}

Result<BudgetReport> budget_report(std::span<const LedgerRow> rows, PrivacyUnit unit, double delta,
                                   double budget, const BudgetReportOptions& options) {
  HIPPOCRYPT_TRY_VOID(check_report_terms(delta, budget));
  std::vector<BudgetReport> reports;
  for (const std::string& cohort : options.cohorts.empty() ? cohorts_in(rows) : options.cohorts) {
    const CohortLimit given{cohort, budget, options.collusion_budget};
    reports.push_back(
        cohort_report(rows_of_cohort(rows, cohort), given, unit, delta, options.figures));
  }
  BudgetReport worst = *std::ranges::max_element(
      reports, {}, [](const BudgetReport& one) { return one.spent.epsilon; });
  for (const BudgetReport& other : reports) {
    worst.collusion = worse_collusion(worst.collusion, other.collusion, worst.spent.epsilon);
    worst.delta_total = std::max(worst.delta_total, other.delta_total);
    if (!other.rows.empty())
      worst.rounds_that_fit = std::min(worst.rounds_that_fit, other.rounds_that_fit);
  }
  worst.other_cohorts = cohorts_in(rows);
  std::erase(worst.other_cohorts, worst.cohort);
  if (std::ranges::none_of(rows, spends_budget, &LedgerRow::entry)) worst.other_cohorts.clear();
  return worst;
}

}  // namespace hippocrypt::privacy
