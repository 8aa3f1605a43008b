// hippocrypt report: a run as one HTML page.

#include <iostream>

#include "app/report/html_report.hpp"
#include "app/report/shareable_report.hpp"
#include "app/runs/run_budgets.hpp"
#include "base/file.hpp"
#include "base/format_version.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/output.hpp"
#include "cli/support/version.hpp"
#include "federation/client/state/ledger_statement.hpp"
#include "privacy/ledger/guarantee.hpp"

namespace hippocrypt::cli {
namespace {

struct ReportFlags {
  std::string run, out;
  bool is_shareable = false;
  bool json = false;
};

/// A run that has not ended yet, or never will, says in its metrics how far it came.
void complete(federation::RunRecord& record, const federation::metrics::RunHistory& history) {
  record.rounds = std::max(record.rounds, history.completed());
}

PrivacyRow row_of(const HospitalBudget& budget) {
  const auto& report = budget.report;
  auto remarks = privacy::remarks(report.spent, report.steps, report.delta);
  for (auto& caveat : privacy::caveats(report.counts)) remarks.push_back(std::move(caveat));
  return {budget.name,        report.spent.epsilon, report.budget, report.rounds_that_fit,
          report.delta_total, std::move(remarks)};
}

/// What the ledgers say; of an aggregator's run, what hospitals have reported.
Status gather_budgets(const std::filesystem::path& folder, ReportData& data) {
  if (has_no_ledgers(data.record)) {
    HIPPOCRYPT_TRY(data.reported, read_reported(folder));
    return {};
  }
  HIPPOCRYPT_TRY(const auto budgets, read_budgets(folder, data.record));
  data.epsilon = budget_plot(data.record, budgets);
  for (const auto& budget : budgets) {
    data.privacy.push_back(row_of(budget));
    if (!budget.report.rows.empty()) data.unit = to_string(budget.report.unit);
  }
  return {};
}

Result<ReportData> gather(const std::filesystem::path& folder) {
  ReportData data;
  HIPPOCRYPT_TRY(data.record, federation::load_run_record(folder));
  auto metrics = federation::metrics::read_metrics(folder / "metrics.jsonl");
  if (!metrics && metrics.error().code != Errc::not_found) return metrics.error();
  if (metrics) {
    HIPPOCRYPT_TRY_VOID(check_version((folder / "metrics.jsonl").string(), metrics->version,
                                      federation::metrics::format_version));
    data.history = history_of(*metrics);
    data.damaged_lines = metrics->damaged;
  }
  complete(data.record, data.history);
  HIPPOCRYPT_TRY_VOID(gather_budgets(folder, data));
  HIPPOCRYPT_TRY(data.comparison, load_comparison(folder));
  HIPPOCRYPT_TRY(data.facts, load_fact_results(folder));
  data.software = version_line();
  use_titles(data);
  return data;
}

/// Returns the statement of the run's adapter. A run that has not ended, or that an earlier release
/// made, has none; its ledgers then say what they can.
Result<federation::AdapterStatement> statement_of_run(const std::filesystem::path& folder,
                                                      const federation::RunRecord& record) {
  HIPPOCRYPT_TRY(auto statement, federation::read_statement(folder / "adapter"));
  if (!statement.runs.empty()) return statement;
  HIPPOCRYPT_TRY_VOID(read_budgets(folder, record));  // refuses an older copy of a ledger
  HIPPOCRYPT_TRY(const auto origin, federation::read_origin(folder));
  statement.append(origin);
  statement.runs.push_back(federation::run_in_ledgers(record, folder));
  return statement;
}

/// report.html in the run folder; where that cannot be written, as in a snapshot, RUN.html here.
Result<std::filesystem::path> write_page(const std::filesystem::path& folder,
                                         const ReportFlags& flags, const std::string& page) {
  const std::string ending = flags.is_shareable ? "-shareable.html" : ".html";
  const Readers readers = flags.is_shareable ? Readers::usual : Readers::owner;
  const std::filesystem::path file =
      flags.out.empty() ? folder / ("report" + ending) : std::filesystem::path{flags.out};
  const Status written = write_file_atomically(file, as_bytes(page), readers);
  if (written) return file;
  if (!flags.out.empty()) return written.error();
  const std::filesystem::path here =
      std::filesystem::absolute(folder / "").parent_path().filename().string() + ending;
  const Status written_here = write_file_atomically(here, as_bytes(page), readers);
  if (written_here) return here;
  return Error{written.error().code,
               written.error().detail + "; choose another place with -o FILE"};
}

Status report(const ReportFlags& flags) {
  HIPPOCRYPT_TRY(const auto folder, federation::find_run_folder(flags.run));
  ReportData data;
  std::string page;
  if (flags.is_shareable) {
    HIPPOCRYPT_TRY(data.record, federation::load_run_record(folder));
    HIPPOCRYPT_TRY(const auto statement, statement_of_run(folder, data.record));
    page = shareable_report(statement, version_line());
  } else {
    HIPPOCRYPT_TRY(data, gather(folder));
    page = html_report(data);
  }
  if (flags.out == "-") {
    std::cout << page;
    return {};
  }
  HIPPOCRYPT_TRY(const auto file, write_page(folder, flags, page));
  print_either(flags.json,
               {{"run", data.record.run},
                {"report", file.string()},
                {"bytes", page.size()},
                {"damaged_lines", data.damaged_lines}},
               file.string() + '\n');
  return {};
}

}  // namespace

void add_report(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "report", "Write a run as one HTML page: losses, budgets, who took part, time and traffic");
  auto& flags = set_work<ReportFlags>(command, report, exit_code);
  add_required(command, "run", flags.run, "A run folder, or its name under runs/");
  command.add_option("-o,--out", flags.out,
                     "The file, or - for standard output; default: report.html in the run folder, "
                     "or RUN.html here if that folder is read-only");
  command.add_flag(
      "--shareable", flags.is_shareable,
      "Write only what the privacy guarantee covers, to report-shareable.html by default");
  command.add_flag("--json", flags.json, "Print the page's path as JSON");
  command.footer(
      "Without --shareable the page is internal and must stay in the hospital.\n"
      "The page needs no network and no scripts. It opens in any browser and can be printed.\n"
      "Example:\n  hippocrypt report three_hospitals -o three_hospitals.html");
}

}  // namespace hippocrypt::cli
