// budget --accounts: what the hospitals of this machine have spent, over all their runs.

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "app/common/quantities.hpp"
#include "app/records/runs/account_history.hpp"
#include "base/text_table.hpp"
#include "cli/commands/budget.hpp"
#include "cli/support/output.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/plan/budget_forecast.hpp"
#include "privacy/registry/account_overlap.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/spending.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::cli {
namespace {

/// The limit names its delta unless the epsilon beside it has the same one.
std::string limit_cell(const std::optional<double>& limit, double limit_delta, double delta) {
  if (!limit) return "not recorded";
  return limit_delta == delta ? budget_text(*limit) : privacy::limit_text(*limit, limit_delta);
}

std::string left_cell(const std::optional<double>& limit, double epsilon) {
  return limit ? budget_figure(left_of(*limit, epsilon)) : "-";
}

std::string account_run_table(const std::vector<AccountHistory>& accounts) {
  TextTable table{{{"hospital"},
                   {"run"},
                   {"rounds", Align::right},
                   {"steps", Align::right},
                   {"epsilon spent after it", Align::right},
                   {"last charge (UTC)"},
                   {"cohort"},
                   {"limit then", Align::right}}};
  for (const AccountHistory& account : accounts) {
    for (const CohortHistory& cohort : account.cohorts) {
      for (const AccountRun& run : cohort.runs) {
        table.add_row({account.hospital, run.run, std::to_string(run.rounds),
                       std::to_string(run.steps), privacy::spent_cell({run.epsilon, run.collusion}),
                       utc_text(run.last_charge), cohort.report.cohort,
                       limit_cell(run.limit, run.limit_delta, cohort.report.delta)});
      }
    }
  }
  return table.str();
}

std::string cohort_table(const std::vector<AccountHistory>& accounts) {
  TextTable table{{{"cohort"},
                   {"of hospital"},
                   {"epsilon spent", Align::right},
                   {"limit now", Align::right},
                   {"left", Align::right},
                   {"at delta", Align::right}}};
  for (const AccountHistory& account : accounts) {
    for (const CohortHistory& cohort : account.cohorts) {
      const privacy::Guarantee& spent = cohort.at_limit_delta;
      table.add_row({cohort.report.cohort, account.hospital,
                     privacy::spent_cell({spent.epsilon, spent.collusion}),
                     limit_cell(cohort.limit, cohort.limit_delta, cohort.limit_delta),
                     left_cell(cohort.limit, spent.epsilon),
                     fmt::format("{:g}", cohort.limit_delta)});
    }
  }
  return table.str();
}

std::string account_round_table(const std::vector<AccountHistory>& accounts) {
  TextTable table{{{"cohort"},
                   {"of hospital"},
                   {"run"},
                   {"round", Align::right},
                   {"epsilon spent after it", Align::right},
                   {"limit then", Align::right},
                   {"left then", Align::right}}};
  for (const AccountHistory& account : accounts) {
    for (const CohortHistory& cohort : account.cohorts) {
      for (const privacy::BudgetReportRow& row : cohort.report.rows) {
        auto second = cohort.report.collusion;
        if (second) second->epsilon = row.collusion_epsilon;
        std::string round = std::to_string(row.round);
        if (row.mechanism != privacy::Mechanism::poisson_sampled_gaussian)
          round = fmt::format("({}) {}", row.phase(), round);
        table.add_row(
            {cohort.report.cohort, account.hospital, row.run, round,
             privacy::spent_cell({row.epsilon, second}),
             limit_cell(row.limit, row.limit_delta, cohort.report.delta),
             row.limit_delta == cohort.report.delta ? left_cell(row.limit, row.epsilon) : "-"});
      }
    }
  }
  return table.str();
}

std::string account_remarks(const AccountHistory& account) {
  std::string remarks;
  const auto name_all = [&](const char* what, const std::vector<std::string>& names) {
    if (!names.empty())
      remarks +=
          fmt::format("{}: {} {}\n", account.hospital, what, privacy::listed_accounts(names));
  };
  name_all("some of its notes are also charged to", account.overlaps.accounts);
  name_all("some of its notes were learned with --public by", account.overlaps.public_runs);
  name_all("these internal models are as confidential as its notes:",
           account.overlaps.internal_runs);
  for (const CohortHistory& cohort : account.cohorts) {
    const privacy::BudgetReport& report = cohort.report;
    for (const RecordedRaise& raise : cohort.raises) {
      remarks +=
          fmt::format("{}: at {} UTC, the run {} {}\n", account.hospital,
                      utc_text(raise.unix_time_s), raise.run, federation::raise_words(raise));
    }
    if (report.evaluation.rows.empty()) continue;
    remarks += fmt::format(
        "{}: {} in all{}; {}\n", account.hospital, privacy::spent_text({report.spent.epsilon}),
        report.names_cohort() ? " on the cohort " + report.cohort : "", report.evaluation_remark());
  }
  if (account.report.collusion)
    remarks +=
        fmt::format("{}: {}\n", account.hospital, collusion_remark(*account.report.collusion));
  name_all("patients who are in other cohorts under other IDs may have joined",
           account.overlaps.doubtful_cohorts);
  if (account.epsilon_of_all_cohorts) {
    remarks += fmt::format(
        "{}: {}\n", account.hospital,
        privacy::all_cohorts_remark(*account.epsilon_of_all_cohorts, account.report.delta));
  }
  if (const std::string withdrawals = withdrawals_text(account.withdrawals); !withdrawals.empty())
    remarks += fmt::format("{}: {}\n", account.hospital, withdrawals);
  return remarks;
}

std::string accounts_text(const std::filesystem::path& home,
                          const std::vector<AccountHistory>& accounts, double delta,
                          bool lists_rounds) {
  if (accounts.empty()) return "no hospital has an account in " + home.string() + '\n';
  std::string text = account_run_table(accounts) + '\n';
  if (lists_rounds) text += account_round_table(accounts) + '\n';
  text += cohort_table(accounts);
  for (const AccountHistory& account : accounts) text += account_remarks(account);
  return text +
         fmt::format(
             "epsilon adds up over all runs on a cohort; delta {:g} where no other is named{}\n"
             "accounts: {}\n",
             delta, lists_rounds ? "" : "; --verbose lists the rounds", home.string());
}

}  // namespace

Status show_accounts(double delta, bool as_json, bool lists_rounds) {
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home({}));
  HIPPOCRYPT_TRY(const auto accounts, read_account_histories(home, delta));
  auto list = nlohmann::ordered_json::array();
  for (const AccountHistory& account : accounts) list.push_back(to_json(account));
  HIPPOCRYPT_TRY(const auto without_account, privacy::withdrawal_history(home, {}));
  std::string text = withdrawals_text(without_account);
  if (!text.empty()) text = "without an account: " + text + '\n';
  print_either(as_json,
               {{"home", home.string()},
                {"delta", delta},
                {"accounts", std::move(list)},
                {"withdrawals_without_account", to_json(without_account)}},
               accounts_text(home, accounts, delta, lists_rounds) + text);
  return {};
}

}  // namespace hippocrypt::cli
