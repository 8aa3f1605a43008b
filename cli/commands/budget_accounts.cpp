// budget --accounts: what the hospitals of this machine have spent, over all their runs.

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/text_table.hpp"
#include "cli/commands/budget.hpp"
#include "cli/support/output.hpp"
#include "common/quantities.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/plan/budget_forecast.hpp"
#include "privacy/registry/account_overlap.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/spending.hpp"
#include "records/runs/account_history.hpp"

namespace hippocrypt::cli {
namespace {

std::string limit_cell(const std::optional<double>& limit) {
  return limit ? budget_text(*limit) : "not recorded";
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
                       utc_text(run.last_charge), cohort.report.cohort, limit_cell(run.limit)});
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
                   {"left", Align::right}}};
  for (const AccountHistory& account : accounts) {
    for (const auto& [report, limit, runs, raises] : account.cohorts) {
      table.add_row({report.cohort, account.hospital,
                     privacy::spent_cell({report.spent.epsilon, report.collusion}),
                     limit_cell(limit), left_cell(limit, report.spent.epsilon)});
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
        table.add_row({cohort.report.cohort, account.hospital, row.run, std::to_string(row.round),
                       privacy::spent_cell({row.epsilon, second}), limit_cell(row.limit),
                       left_cell(row.limit, row.epsilon)});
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
  for (const auto& [report, limit, runs, raises] : account.cohorts) {
    for (const RecordedRaise& raise : raises) {
      remarks +=
          fmt::format("{}: at {} UTC, the run {} {}\n", account.hospital,
                      utc_text(raise.unix_time_s), raise.run, federation::raise_words(raise));
    }
    if (report.evaluation.rows.empty()) continue;
    remarks += fmt::format("{}: {} in all{}; {}\n", account.hospital,
                           privacy::spent_text({report.spent.epsilon}),
                           account.cohorts.size() > 1 ? " on the cohort " + report.cohort : "",
                           report.evaluation_remark());
  }
  if (account.report.collusion)
    remarks +=
        fmt::format("{}: {}\n", account.hospital, collusion_remark(*account.report.collusion));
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
  return text + fmt::format(
                    "epsilon adds up over all runs on a cohort; delta {:g}{}\n"
                    "accounts: {}\n",
                    delta, lists_rounds ? "" : "; --verbose lists the rounds", home.string());
}

}  // namespace

Status show_accounts(double delta, bool as_json, bool lists_rounds) {
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home({}));
  HIPPOCRYPT_TRY(const auto accounts, read_account_histories(home, delta));
  auto list = nlohmann::ordered_json::array();
  for (const AccountHistory& account : accounts) list.push_back(to_json(account));
  print_either(as_json, {{"home", home.string()}, {"delta", delta}, {"accounts", std::move(list)}},
               accounts_text(home, accounts, delta, lists_rounds));
  return {};
}

}  // namespace hippocrypt::cli
