#include "app/records/runs/account_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "app/common/json_output.hpp"
#include "app/common/quantities.hpp"
#include "app/records/runs/ledger_target.hpp"
#include "app/records/runs/run_budgets.hpp"
#include "base/file.hpp"
#include "federation/common/collusion_fields.hpp"
#include "privacy/ledger/ledger.hpp"

namespace hippocrypt::app {
namespace {

using nlohmann::ordered_json;

/// Returns the runs in the order of their last charges, without epsilons.
std::vector<AccountRun> runs_in_cohort(std::span<const privacy::LedgerRow> rows,
                                       const privacy::BudgetReport& report) {
  std::map<std::string, AccountRun> by_name;
  for (const auto& [id, version, entry, previous, hash] : rows) {
    if (!privacy::spends_budget(entry) || entry.unit != report.unit ||
        !is_of_cohort(entry, report.cohort))
      continue;
    AccountRun& run = by_name.try_emplace(entry.run, AccountRun{entry.run}).first->second;
    if (privacy::is_dp_sgd(entry)) {
      run.rounds = std::max<std::uint64_t>(run.rounds, entry.round);
      run.steps += entry.steps;
    }
    run.last_row = id;
    run.last_charge = entry.unix_time_s;
    run.limit = limit_in(entry, report.cohort);
    run.limit_delta = entry.delta;
  }
  std::vector<AccountRun> runs;
  runs.reserve(by_name.size());
  for (auto& [name, run] : by_name) runs.push_back(std::move(run));
  std::ranges::sort(runs, {}, &AccountRun::last_row);
  return runs;
}

std::vector<RecordedRaise> raises_in_cohort(std::span<const privacy::LedgerRow> rows,
                                            const std::string& cohort) {
  std::vector<RecordedRaise> raises;
  privacy::RecordedLimits limits;
  for (const privacy::LedgerRow& row : rows) {
    for (const privacy::LimitRaise& raise : limits.raised_by(row.entry.cohorts, row.entry.delta)) {
      if (raise.cohort == cohort) raises.push_back({raise, row.entry.run, row.entry.unix_time_s});
    }
    limits.add(row.entry);
  }
  return raises;
}

Result<CohortHistory> read_cohort(std::span<const privacy::LedgerRow> rows,
                                  const std::string& cohort, const privacy::BudgetReport& whole,
                                  privacy::BudgetReportOptions options) {
  options.cohorts = {cohort};
  CohortHistory history{{}, privacy::RecordedLimits{rows}.of(cohort)};
  options.most_pld_rows = privacy::BudgetReportOptions{}.most_pld_rows / 8;
  HIPPOCRYPT_TRY(history.report, budget_report(rows, whole.unit, whole.delta, HUGE_VAL, options));
  history.runs = runs_in_cohort(rows, history.report);
  history.raises = raises_in_cohort(rows, cohort);
  history.limit_delta = privacy::RecordedLimits{rows}.delta_of(cohort).value_or(whole.delta);
  history.at_limit_delta = {.epsilon = history.report.spent.epsilon,
                            .collusion = history.report.collusion};
  if (history.limit_delta != whole.delta)
    history.at_limit_delta = guarantee_of(rows_of_cohort(rows, cohort), history.limit_delta);
  options.most_pld_rows = 1;
  for (AccountRun& run : history.runs) {
    HIPPOCRYPT_TRY(const auto after, budget_report(rows.first(run.last_row), whole.unit,
                                                   whole.delta, HUGE_VAL, options));
    run.epsilon = after.spent.epsilon;
    if (history.report.collusion)
      run.collusion = after.collusion.value_or(privacy::Collusion{run.epsilon});
  }
  return history;
}

/// Nothing is said to be left unless `epsilon` is at the limit's own delta.
void add_limit(ordered_json& object, const std::optional<double>& limit, double limit_delta,
               double epsilon, double delta) {
  object["limit"] = or_null(limit);
  object["left"] = limit && limit_delta == delta ? ordered_json(left_of(*limit, epsilon)) : nullptr;
  object["limit_delta"] = limit ? ordered_json(limit_delta) : nullptr;
}

ordered_json account_run_json(const AccountRun& run, const privacy::BudgetReport& report) {
  ordered_json json{{"run", run.run},
                    {"rounds", run.rounds},
                    {"steps", run.steps},
                    {"epsilon", run.epsilon},
                    {"last_charge", utc_text(run.last_charge)}};
  if (run.collusion) json["collusion_epsilon"] = run.collusion->epsilon;
  json["cohort"] = report.cohort;
  add_limit(json, run.limit, run.limit_delta, run.epsilon, report.delta);
  return json;
}

ordered_json cohort_json(const CohortHistory& cohort) {
  const privacy::BudgetReport& report = cohort.report;
  ordered_json json{{"cohort", report.cohort}, {"epsilon", report.spent.epsilon}};
  federation::write_collusion(json, report.collusion);
  add_limit(json, cohort.limit, cohort.limit_delta, cohort.at_limit_delta.epsilon,
            cohort.limit_delta);
  json["at_limit_delta"] = {{"epsilon", cohort.at_limit_delta.epsilon},
                            {"delta", cohort.limit_delta}};
  federation::write_collusion(json["at_limit_delta"], cohort.at_limit_delta.collusion);
  json["runs"] = json["rounds"] = json["raises"] = ordered_json::array();
  for (const AccountRun& run : cohort.runs) json["runs"].push_back(account_run_json(run, report));
  for (const privacy::BudgetReportRow& row : report.rows) {
    ordered_json round{{"run", row.run},
                       {"round", row.round},
                       {"steps", row.steps},
                       {"epsilon", row.epsilon},
                       {"phase", row.phase()}};
    if (report.collusion) round["collusion_epsilon"] = row.collusion_epsilon;
    add_limit(round, row.limit, row.limit_delta, row.epsilon, report.delta);
    json["rounds"].push_back(std::move(round));
  }
  for (const RecordedRaise& raise : cohort.raises) {
    json["raises"].push_back({{"run", raise.run},
                              {"time", utc_text(raise.unix_time_s)},
                              {"from", raise.from},
                              {"to", raise.to},
                              {"from_delta", raise.from_delta},
                              {"to_delta", raise.to_delta},
                              {"new_cohort", raise.is_new_cohort},
                              {"collusion", raise.is_collusion}});
  }
  return json;
}

}  // namespace

double left_of(double limit, double epsilon) {
  return std::isinf(limit) ? limit : std::floor(std::max(0.0, limit - epsilon) * 1e4 + 1e-9) / 1e4;
}

Result<std::vector<AccountHistory>> read_account_histories(const std::filesystem::path& home,
                                                           double delta) {
  std::vector<AccountHistory> accounts;
  if (!is_there(home / "hospitals")) return accounts;
  HIPPOCRYPT_TRY(const auto files, ledgers_of(home.string(), home));
  const privacy::BudgetReportOptions options{.most_pld_rows = 1};
  for (const auto& file : files) {
    if (file == privacy::ledger_without_account(home)) continue;
    HIPPOCRYPT_TRY(const auto ledger, privacy::Ledger::open_to_read(file));
    const auto rows = ledger.rows();
    const auto unit = rows.empty() ? privacy::PrivacyUnit::patient : rows.back().entry.unit;
    HIPPOCRYPT_TRY(auto report, budget_report(rows, unit, delta, HUGE_VAL, options));
    AccountHistory& account = accounts.emplace_back(
        AccountHistory{file.parent_path().filename().string(), std::move(report),
                       privacy::known_overlaps_of_ledger(file)});
    for (const std::string& cohort : privacy::cohorts_in(rows)) {
      HIPPOCRYPT_TRY(account.cohorts.emplace_back(),
                     read_cohort(rows, cohort, account.report, options));
    }
    if (account.cohorts.size() > 1)
      account.epsilon_of_all_cohorts = privacy::epsilon_of_all_cohorts(rows, delta);
    HIPPOCRYPT_TRY(account.withdrawals, privacy::withdrawal_history(home, account.hospital, rows));
  }
  return accounts;
}

ordered_json to_json(const privacy::WithdrawalHistory& withdrawals) {
  ordered_json list = ordered_json::array();
  for (std::size_t i = 0; i < withdrawals.undated; ++i) list.push_back({{"time", nullptr}});
  for (const std::int64_t time : withdrawals.times) list.push_back({{"time", utc_text(time)}});
  return list;
}

std::string withdrawals_text(const privacy::WithdrawalHistory& withdrawals) {
  const std::size_t count = withdrawals.times.size() + withdrawals.undated;
  if (count == 0) return {};
  std::string text =
      count == 1 ? "1 patient has withdrawn" : fmt::format("{} patients have withdrawn", count);
  if (!withdrawals.times.empty())
    text += fmt::format(", {}at {} UTC", count == 1 ? "" : "the last ",
                        utc_text(withdrawals.times.back()));
  if (withdrawals.undated > 0)
    text += fmt::format("; release 0.4.0 recorded {} without a date", withdrawals.undated);
  return text;
}

ordered_json to_json(const AccountHistory& account) {
  ordered_json runs = ordered_json::array(), cohorts = ordered_json::array();
  for (const CohortHistory& cohort : account.cohorts) {
    cohorts.push_back(cohort_json(cohort));
    for (const ordered_json& run : cohorts.back()["runs"]) runs.push_back(run);
  }
  ordered_json json{{"hospital", account.hospital},
                    {"unit", to_string(account.report.unit)},
                    {"epsilon", account.report.spent.epsilon},
                    {"delta_total", account.report.delta_total},
                    {"steps", account.report.steps},
                    {"evaluation", to_json(account.report.evaluation)},
                    {"overlaps", account.overlaps.accounts},
                    {"public_runs", account.overlaps.public_runs},
                    {"internal_runs", account.overlaps.internal_runs},
                    {"runs", std::move(runs)},
                    {"cohorts", std::move(cohorts)},
                    {"cohort", account.report.cohort},
                    {"epsilon_of_all_cohorts", or_null(account.epsilon_of_all_cohorts)},
                    {"cohorts_in_doubt", account.overlaps.doubtful_cohorts},
                    {"withdrawals", to_json(account.withdrawals)}};
  federation::write_collusion(json, account.report.collusion);
  return json;
}

}  // namespace hippocrypt::app
