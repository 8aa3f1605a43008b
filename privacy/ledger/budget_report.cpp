#include "privacy/ledger/budget_report.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

#include "privacy/accounting/overflow.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/ledger/ledger_accountant.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/spending.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::privacy {
namespace {

/// Whether `entry` pays for another lot of the round that is shown.
bool goes_on(const BudgetReportRow& shown, const LedgerEntry& entry) {
  return shown.run == entry.run && shown.hospital == entry.hospital && shown.round == entry.round &&
         shown.event().step() == entry.event().step() && shown.sharing == entry.sharing &&
         shown.roster == entry.roster;
}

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

void add_report_row(std::vector<BudgetReportRow>& rows, const LedgerRow& row,
                    const std::string& cohort) {
  const LedgerEntry& entry = row.entry;
  if (rows.empty() || is_evaluation(entry) || !goes_on(rows.back(), entry)) {
    rows.push_back({row.id, entry.run, entry.hospital, entry.round, entry.sampling_rate,
                    entry.noise_multiplier, 0, entry.unix_time_s, 0, 0, std::nullopt,
                    entry.event().replaces, entry.sharing, entry.roster});
  }
  BudgetReportRow& shown = rows.back();
  shown.id = row.id;
  shown.mechanism = entry.mechanism;
  shown.steps += entry.steps;
  shown.unix_time_s = entry.unix_time_s;
  shown.limit = limit_in(entry, cohort);
  shown.limit_delta = entry.delta;
}

/// Returns the evaluations that add to the epsilon of training.
std::span<const BudgetReportRow> sequential_evaluations(const BudgetReport& report) {
  if (report.evaluation.is_parallel) return {};
  return report.evaluation.rows;
}

/// Fills the epsilons of all rows.
void account(BudgetReport& report, double delta, const BudgetReportOptions& options) {
  std::vector<BudgetReportRow>& rows = report.rows;
  std::span<const BudgetReportRow> evaluations = sequential_evaluations(report);
  RdpAccountant rdp;
  BudgetAccountant both{options.workspace};
  const std::size_t stride = 1 + rows.size() / std::max<std::size_t>(options.most_pld_rows, 1);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    BudgetReportRow& row = rows[i];
    for (; !evaluations.empty() && evaluations.front().id < row.id;
         evaluations = evaluations.subspan(1)) {
      rdp.add(evaluations.front().event());
      both.add(evaluations.front().event());
    }
    rdp.add(row.event());
    both.add(row.event());
    row.epsilon = row.rdp = rdp.epsilon(delta).epsilon;
    const bool is_tight = (rows.size() - 1 - i) % stride == 0;
    if (!is_tight) continue;
    const SpentEpsilon spent = both.spent(delta);
    row.pld = spent.pld;
    row.epsilon = spent.epsilon;
  }
  // What was spent before a row is at most what was spent with it.
  for (std::size_t i = rows.size(); i-- > 1;) {
    if (!rows[i - 1].pld.has_value()) {
      rows[i - 1].epsilon = std::min(rows[i - 1].rdp, rows[i].epsilon);
    }
  }
}

/// Fills the second epsilons of all rows, after the first.
void account_collusion(BudgetReport& report, const BudgetReportOptions& options) {
  BudgetReport alone = report;
  for (BudgetReportRow& row : alone.rows)
    row.noise_multiplier = row.collusion_event().noise_multiplier;
  if (report.collusion) account(alone, report.delta, options);
  for (std::size_t i = 0; i < report.rows.size(); ++i)
    report.rows[i].collusion_epsilon = alone.rows[i].epsilon;
}

/// Takes only the rows of that cohort.
BudgetReport cohort_report(std::span<const LedgerRow> rows, const CohortLimit& own,
                           PrivacyUnit unit, double delta, const BudgetReportOptions& options) {
  const double budget = own.limit;
  BudgetReport report;
  report.cohort = own.cohort;
  report.delta = delta;
  report.budget = budget;
  report.unit = unit;
  report.counts = count_steps(rows);
  LedgerAccountant accountant{options.workspace};
  for (const LedgerRow& row : rows) {
    const LedgerEntry& entry = row.entry;
    if (!spends_budget(entry)) continue;
    if (entry.unit != unit) {
      report.steps_of_other_unit += entry.steps;
      continue;
    }
    accountant.add(entry);
    add_variant(report.variants, entry);
    add_report_row(is_evaluation(entry) ? report.evaluation.rows : report.rows, row, own.cohort);
  }
  if (!report.evaluation.rows.empty()) {
    report.evaluation.epsilon = accountant.evaluation_epsilon(delta);
    report.evaluation.is_parallel = accountant.is_parallel();
    report.evaluation.sequential_epsilon = accountant.sequential_epsilon(delta);
    if (accountant.has_shared_noise())
      report.evaluation.sequential_collusion_epsilon =
          accountant.sequential_collusion_epsilon(delta);
  }
  account(report, delta, options);
  report.spent = accountant.spent(delta);
  report.collusion = accountant.collusion(delta);
  if (report.collusion) report.collusion->budget = options.collusion_budget;
  account_collusion(report, options);
  report.steps = accountant.training_steps();
  report.remaining = std::max(0.0, budget - report.spent.epsilon);
  report.delta_total = delta_with_overflow(rows, delta);
  if (!report.rows.empty()) {
    const auto last = std::ranges::find(rows, report.rows.back().id, &LedgerRow::id);
    report.rounds_that_fit = accountant.rounds_that_fit(last_round(last->entry, report.rows), delta,
                                                        budget, options.collusion_budget);
  }
  return report;
}

}  // namespace

const char* BudgetReportRow::phase() const {
  if (mechanism == Mechanism::token_count_gaussian) return "token counts";
  return mechanism == Mechanism::second_moment_gaussian ? "second moments" : "gradients";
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
  const RecordedLimits limits =
      options.takes_recorded_limit ? RecordedLimits{rows} : RecordedLimits{};
  std::vector<BudgetReport> reports;
  for (const std::string& cohort : options.cohorts.empty() ? cohorts_in(rows) : options.cohorts) {
    const CohortLimit own{cohort, limits.of(cohort).value_or(budget)};
    reports.push_back(cohort_report(rows_of_cohort(rows, cohort), own, unit, delta, options));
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
  if (limits.delta_of(worst.cohort) != delta) worst.limit_delta = limits.delta_of(worst.cohort);
  return worst;
}

}  // namespace hippocrypt::privacy
