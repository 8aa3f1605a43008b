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

/// Returns the limit of the event's time, with its delta unless that is the usual one.
std::string limit_then(const privacy::BudgetReportRow& event) {
  if (!event.limit) return "not recorded";
  return event.delta == usual_delta ? budget_text(*event.limit)
                                    : privacy::limit_text(*event.limit, event.delta);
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
                       std::to_string(run.steps),
                       spent_cell_of(run.last_charge, cohort.report.collusion),
                       utc_text(run.last_charge.unix_time_s), cohort.report.cohort,
                       limit_then(run.last_charge)});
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
      const privacy::BudgetReport& report = cohort.report;
      table.add_row(
          {report.cohort, account.hospital,
           privacy::spent_cell({report.spent.epsilon, report.collusion}),
           cohort.limit ? budget_text(*cohort.limit) : "not recorded",
           cohort.limit ? budget_figure(left_of(*cohort.limit, report.spent.epsilon)) : "-",
           fmt::format("{:g}", report.delta)});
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
      for (const privacy::BudgetReportRow& event : cohort.report.history) {
        std::string round = event.label();
        if (event.kind == privacy::AccountEvent::round &&
            event.mechanism != privacy::Mechanism::poisson_sampled_gaussian)
          round = fmt::format("({}) {}", event.phase(), round);
        table.add_row({cohort.report.cohort, account.hospital, event.run, round,
                       spent_cell_of(event, cohort.report.collusion), limit_then(event),
                       left_cell(event)});
      }
    }
  }
  return table.str();
}

/// A raise has a remark of its own, which also covers new cohorts and the second epsilon.
bool is_raise(const privacy::BudgetReportRow& event, const CohortHistory& cohort) {
  return event.kind == privacy::AccountEvent::limit &&
         std::ranges::any_of(cohort.raises, [&event](const RecordedRaise& raise) {
           return raise.row == event.id && !raise.is_collusion;
         });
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
    for (const privacy::BudgetReportRow& event : report.history) {
      if (!event.is_charge() && !is_raise(event, cohort))
        remarks += reason_line(account.hospital, event);
    }
    if (report.evaluation.rows.empty()) continue;
    remarks += fmt::format(
        "{}: {} in all{}; {}\n", account.hospital, privacy::spent_text({report.spent.epsilon}),
        report.names_cohort() ? " on the cohort " + report.cohort : "", report.evaluation_remark());
  }
  if (const auto second = account.collusion())
    remarks += fmt::format("{}: {}\n", account.hospital, collusion_remark(*second));
  name_all("patients who are in other cohorts under other IDs may have joined",
           account.overlaps.doubtful_cohorts);
  if (account.epsilon_of_all_cohorts) {
    remarks += fmt::format(
        "{}: {}\n", account.hospital,
        privacy::all_cohorts_remark(*account.epsilon_of_all_cohorts, account.costliest().delta));
  }
  if (const std::string withdrawals = withdrawals_text(account.withdrawals); !withdrawals.empty())
    remarks += fmt::format("{}: {}\n", account.hospital, withdrawals);
  return remarks;
}

std::string accounts_text(const std::filesystem::path& home,
                          const std::vector<AccountHistory>& accounts, bool lists_rounds) {
  if (accounts.empty()) return "no hospital has an account in " + home.string() + '\n';
  std::string text = account_run_table(accounts) + '\n';
  if (lists_rounds) text += account_round_table(accounts) + '\n';
  text += cohort_table(accounts);
  for (const AccountHistory& account : accounts) text += account_remarks(account);
  return text +
         fmt::format(
             "epsilon adds up over all runs on a cohort; delta {:g} where no other is named{}\n"
             "accounts: {}\n",
             usual_delta, lists_rounds ? "" : "; --verbose lists the rounds", home.string());
}

}  // namespace

Status show_accounts(bool as_json, bool lists_rounds) {
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home({}));
  HIPPOCRYPT_TRY(const auto accounts, read_account_histories(home));
  auto list = nlohmann::ordered_json::array();
  // An epsilon also holds at any larger delta.
  double largest_delta = accounts.empty() ? usual_delta : 0;
  for (const AccountHistory& account : accounts) {
    list.push_back(to_json(account));
    largest_delta = std::max(largest_delta, account.costliest().delta);
  }
  HIPPOCRYPT_TRY(const auto without_account, privacy::withdrawal_history(home, {}));
  std::string text = withdrawals_text(without_account);
  if (!text.empty()) text = "without an account: " + text + '\n';
  print_either(as_json,
               {{"home", home.string()},
                {"delta", largest_delta},
                {"accounts", std::move(list)},
                {"withdrawals_without_account", to_json(without_account)}},
               accounts_text(home, accounts, lists_rounds) + text);
  return {};
}

}  // namespace hippocrypt::cli
