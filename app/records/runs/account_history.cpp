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

/// Returns the runs in the order of their last charges.
std::vector<AccountRun> runs_in_cohort(const privacy::BudgetReport& report) {
  std::map<std::uint64_t, AccountRun> by_start;
  for (const privacy::BudgetReportRow& event : report.history) {
    if (!event.is_charge()) continue;
    AccountRun& run = by_start.try_emplace(event.run_start, AccountRun{event.run}).first->second;
    if (event.kind == privacy::AccountEvent::round) {
      run.rounds = std::max(run.rounds, event.round);
      run.steps += event.steps;
    }
    run.last_charge = event;
  }
  std::vector<AccountRun> runs;
  runs.reserve(by_start.size());
  for (auto& [start, run] : by_start) runs.push_back(std::move(run));
  std::ranges::sort(runs, {}, [](const AccountRun& run) { return run.last_charge.id; });
  return runs;
}

std::vector<RecordedRaise> raises_in_cohort(std::span<const privacy::LedgerRow> rows,
                                            const std::string& cohort) {
  std::vector<RecordedRaise> raises;
  privacy::RecordedLimits limits;
  for (const privacy::LedgerRow& row : rows) {
    for (const privacy::LimitRaise& raise : limits.raised_by(row.entry.cohorts, row.entry.delta)) {
      if (raise.cohort == cohort)
        raises.push_back({raise, row.entry.run, row.entry.unix_time_s, row.id});
    }
    limits.add(row.entry);
  }
  return raises;
}

Result<CohortHistory> read_cohort(std::span<const privacy::LedgerRow> rows,
                                  const std::string& cohort) {
  const auto unit = rows.empty() ? privacy::PrivacyUnit::patient : rows.back().entry.unit;
  CohortHistory history{{}, privacy::RecordedLimits{rows}.of(cohort)};
  HIPPOCRYPT_TRY(history.report,
                 budget_report(rows, unit, usual_delta, HUGE_VAL, {.cohorts = {cohort}}));
  history.runs = runs_in_cohort(history.report);
  history.raises = raises_in_cohort(rows, cohort);
  return history;
}

ordered_json account_run_json(const AccountRun& run, const privacy::BudgetReport& report) {
  const privacy::BudgetReportRow& last = run.last_charge;
  ordered_json json{{"run", run.run},      {"rounds", run.rounds},
                    {"steps", run.steps},  {"epsilon", last.epsilon},
                    {"delta", last.delta}, {"last_charge", utc_text(last.unix_time_s)}};
  if (report.collusion) json["collusion_epsilon"] = last.collusion_epsilon;
  json["cohort"] = report.cohort;
  add_limit(json, last.limit, last.epsilon, last.delta);
  return json;
}

ordered_json cohort_json(const CohortHistory& cohort) {
  const privacy::BudgetReport& report = cohort.report;
  ordered_json spent{{"epsilon", report.spent.epsilon}, {"delta", report.delta}};
  federation::write_collusion(spent, report.collusion);
  ordered_json json{{"cohort", report.cohort}};
  json.update(spent);
  add_limit(json, cohort.limit, report.spent.epsilon, report.delta);
  json["at_limit_delta"] = std::move(spent);
  ordered_json history = history_json(report);
  json["runs"] = json["rounds"] = json["raises"] = ordered_json::array();
  for (const AccountRun& run : cohort.runs) json["runs"].push_back(account_run_json(run, report));
  for (const ordered_json& event : history) {
    if (event["event"] == "round") json["rounds"].push_back(event);
  }
  json["history"] = std::move(history);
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

const privacy::BudgetReport& AccountHistory::costliest() const {
  const auto spent = [](const CohortHistory& cohort) { return cohort.report.spent.epsilon; };
  return std::ranges::max_element(cohorts, {}, spent)->report;
}

std::optional<privacy::Collusion> AccountHistory::collusion() const {
  std::optional<privacy::Collusion> worst;
  for (const CohortHistory& cohort : cohorts)
    worst = worse_collusion(worst, cohort.report.collusion, costliest().spent.epsilon);
  return worst;
}

Result<std::vector<AccountHistory>> read_account_histories(const std::filesystem::path& home) {
  std::vector<AccountHistory> accounts;
  if (!is_there(home / "hospitals")) return accounts;
  HIPPOCRYPT_TRY(const auto files, ledgers_of(home.string(), home));
  for (const auto& file : files) {
    if (file == privacy::ledger_without_account(home)) continue;
    HIPPOCRYPT_TRY(const auto ledger, privacy::Ledger::open_to_read(file));
    const auto rows = ledger.rows();
    AccountHistory& account = accounts.emplace_back(AccountHistory{
        file.parent_path().filename().string(), privacy::known_overlaps_of_ledger(file)});
    for (const std::string& cohort : privacy::cohorts_in(rows)) {
      HIPPOCRYPT_TRY(account.cohorts.emplace_back(), read_cohort(rows, cohort));
    }
    if (account.cohorts.size() > 1) {
      account.epsilon_of_all_cohorts =
          privacy::epsilon_of_all_cohorts(rows, account.costliest().delta);
    }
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
  const privacy::BudgetReport& report = account.costliest();
  double delta_total = 0;
  for (const CohortHistory& cohort : account.cohorts) {
    delta_total = std::max(delta_total, cohort.report.delta_total);
    cohorts.push_back(cohort_json(cohort));
    for (const ordered_json& run : cohorts.back()["runs"]) runs.push_back(run);
  }
  ordered_json json{{"hospital", account.hospital},
                    {"unit", to_string(report.unit)},
                    {"epsilon", report.spent.epsilon},
                    {"delta", report.delta},
                    {"delta_total", delta_total},
                    {"steps", report.steps},
                    {"evaluation", to_json(report.evaluation)},
                    {"overlaps", account.overlaps.accounts},
                    {"public_runs", account.overlaps.public_runs},
                    {"internal_runs", account.overlaps.internal_runs},
                    {"runs", std::move(runs)},
                    {"cohorts", std::move(cohorts)},
                    {"cohort", report.cohort},
                    {"epsilon_of_all_cohorts", or_null(account.epsilon_of_all_cohorts)},
                    {"cohorts_in_doubt", account.overlaps.doubtful_cohorts},
                    {"withdrawals", to_json(account.withdrawals)}};
  federation::write_collusion(json, account.collusion());
  return json;
}

}  // namespace hippocrypt::app
