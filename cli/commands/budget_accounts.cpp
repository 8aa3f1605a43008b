// budget --accounts: what the hospitals of this machine have spent, over all their runs.

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>

#include "base/file.hpp"
#include "base/text_table.hpp"
#include "cli/commands/budget.hpp"
#include "cli/support/output.hpp"
#include "common/quantities.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/ledger/budget_report.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/registry/account_overlap.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "records/runs/ledger_target.hpp"

namespace hippocrypt::cli {
namespace {

using nlohmann::ordered_json;

/// A run's part in an account.
struct AccountRun {
  std::string run;
  std::uint64_t rounds = 0, steps = 0;
  double epsilon = 0;  ///< of the account, after the run's last charge
  std::int64_t last_charge = 0;
  double collusion_epsilon = events::unknown;
};

struct Account {
  std::string hospital;
  privacy::BudgetReport report;
  privacy::KnownOverlaps overlaps;
  std::vector<AccountRun> runs;  ///< in the order of their last charges
};

Result<privacy::BudgetReport> unlimited_report(std::span<const privacy::LedgerRow> rows,
                                               privacy::PrivacyUnit unit, double delta,
                                               const privacy::BudgetReportOptions& options) {
  return privacy::budget_report(rows, unit, delta, std::numeric_limits<double>::infinity(),
                                options);
}

/// Gives each run what the whole ledger held after its last step, evaluation or count.
Status add_account_runs(std::span<const privacy::LedgerRow> rows,
                        const privacy::BudgetReportOptions& options, Account& account) {
  const privacy::BudgetReport& whole = account.report;
  std::map<std::string, AccountRun> by_name;
  std::map<std::string, std::size_t> ends;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const privacy::LedgerEntry& entry = rows[i].entry;
    if (!privacy::spends_budget(entry) || entry.unit != whole.unit) continue;
    AccountRun& run = by_name.try_emplace(entry.run, AccountRun{entry.run}).first->second;
    if (privacy::is_dp_sgd(entry)) {
      run.rounds = std::max<std::uint64_t>(run.rounds, entry.round);
      run.steps += entry.steps;
    }
    run.last_charge = entry.unix_time_s;
    ends[entry.run] = i + 1;
  }
  for (std::size_t end = 1; end <= rows.size(); ++end) {
    const std::string& name = rows[end - 1].entry.run;
    if (ends[name] != end) continue;
    HIPPOCRYPT_TRY(const auto after,
                   unlimited_report(rows.first(end), whole.unit, whole.delta, options));
    AccountRun& run = account.runs.emplace_back(by_name.at(name));
    run.epsilon = after.spent.epsilon;
    if (whole.collusion)
      run.collusion_epsilon = after.collusion ? after.collusion->epsilon : run.epsilon;
  }
  return {};
}

Result<std::vector<Account>> read_accounts(const std::filesystem::path& home, double delta) {
  std::vector<Account> accounts;
  if (!is_there(home / "hospitals")) return accounts;
  HIPPOCRYPT_TRY(const auto files, ledgers_of(home.string(), home));
  const privacy::BudgetReportOptions options{.most_pld_rows = 1};
  for (const auto& file : files) {
    HIPPOCRYPT_TRY(const auto ledger, privacy::Ledger::open_to_read(file));
    const auto rows = ledger.rows();
    const auto unit = rows.empty() ? privacy::PrivacyUnit::patient : rows.back().entry.unit;
    HIPPOCRYPT_TRY(auto report, unlimited_report(rows, unit, delta, options));
    accounts.push_back({file.parent_path().filename().string(),
                        std::move(report),
                        privacy::known_overlaps_of_ledger(file),
                        {}});
    HIPPOCRYPT_TRY_VOID(add_account_runs(rows, options, accounts.back()));
  }
  return accounts;
}

ordered_json account_json(const Account& account) {
  ordered_json runs = ordered_json::array();
  for (const AccountRun& run : account.runs) {
    runs.push_back({{"run", run.run},
                    {"rounds", run.rounds},
                    {"steps", run.steps},
                    {"epsilon", run.epsilon},
                    {"last_charge", utc_text(run.last_charge)}});
    if (account.report.collusion) runs.back()["collusion_epsilon"] = run.collusion_epsilon;
  }
  ordered_json json{{"hospital", account.hospital},
                    {"unit", to_string(account.report.unit)},
                    {"epsilon", account.report.spent.epsilon},
                    {"delta_total", account.report.delta_total},
                    {"steps", account.report.steps},
                    {"evaluation", app::to_json(account.report.evaluation)},
                    {"overlaps", account.overlaps.accounts},
                    {"public_runs", account.overlaps.public_runs},
                    {"internal_runs", account.overlaps.internal_runs},
                    {"runs", std::move(runs)}};
  federation::write_collusion(json, account.report.collusion);
  return json;
}

std::string accounts_text(const std::filesystem::path& home, const std::vector<Account>& accounts,
                          double delta) {
  if (accounts.empty()) return "no hospital has an account in " + home.string() + '\n';
  TextTable table{{{"hospital"},
                   {"run"},
                   {"rounds", Align::right},
                   {"steps", Align::right},
                   {"epsilon spent after it", Align::right},
                   {"last charge (UTC)"}}};
  std::string remarks;
  for (const Account& account : accounts) {
    const auto name_all = [&](const char* what, const std::vector<std::string>& names) {
      if (!names.empty())
        remarks +=
            fmt::format("{}: {} {}\n", account.hospital, what, privacy::listed_accounts(names));
    };
    name_all("some of its notes are also charged to", account.overlaps.accounts);
    name_all("some of its notes were learned with --public by", account.overlaps.public_runs);
    name_all("these internal models are as confidential as its notes:",
             account.overlaps.internal_runs);
    if (!account.report.evaluation.rows.empty()) {
      remarks += fmt::format("{}: {} in all; {}\n", account.hospital,
                             privacy::spent_text({account.report.spent.epsilon}),
                             account.report.evaluation_remark());
    }
    if (account.report.collusion)
      remarks +=
          fmt::format("{}: {}\n", account.hospital, collusion_remark(*account.report.collusion));
    for (const AccountRun& run : account.runs) {
      table.add_row({account.hospital, run.run, std::to_string(run.rounds),
                     std::to_string(run.steps), spent_cell(federation::spending_in(run)),
                     utc_text(run.last_charge)});
    }
  }
  return table.str() + remarks +
         fmt::format(
             "epsilon adds up over all runs of a hospital; delta {:g}\n"
             "accounts: {}\n",
             delta, home.string());
}

}  // namespace

Status show_accounts(double delta, bool as_json) {
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home({}));
  HIPPOCRYPT_TRY(const auto accounts, read_accounts(home, delta));

  ordered_json list = ordered_json::array();
  for (const Account& account : accounts) list.push_back(account_json(account));
  print_either(as_json, {{"home", home.string()}, {"delta", delta}, {"accounts", std::move(list)}},
               accounts_text(home, accounts, delta));
  return {};
}

}  // namespace hippocrypt::cli
