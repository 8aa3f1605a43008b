// hippocrypt report: a run as one HTML page.

#include <iostream>

#include "app/records/runs/known_withdrawals.hpp"
#include "app/records/runs/run_result.hpp"
#include "base/file.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/output.hpp"
#include "cli/support/standard_output.hpp"
#include "cli/support/version.hpp"
#include "federation/client/state/ledger_statement.hpp"
#include "hippocrypt/run.hpp"

namespace hippocrypt::cli {
namespace {

struct ReportFlags {
  std::string run, out;
  bool is_shareable = false;
  bool json = false;
};

/// report.html in the run folder; where that cannot be written, as in a snapshot, RUN.html here.
Result<std::filesystem::path> write_page(const std::filesystem::path& folder,
                                         const ReportFlags& flags, const std::string& page,
                                         const app::KnownWithdrawals& withdrawals) {
  const std::string ending = flags.is_shareable ? "-shareable.html" : ".html";
  HIPPOCRYPT_TRY(const auto record, federation::load_run_record(folder));
  const auto history = federation::history_of_run(record, folder);
  const bool is_private = flags.is_shareable && history && !history->lacks_noise();
  const Readers readers = is_private ? Readers::usual : Readers::owner;
  const std::filesystem::path file =
      flags.out.empty() ? folder / ("report" + ending) : std::filesystem::path{flags.out};
  const Status written = withdrawals.write_quotations(file, as_bytes(page), readers);
  if (written) return file;
  if (!flags.out.empty() || written.error().code == Errc::stale) return written.error();
  const std::filesystem::path here =
      std::filesystem::absolute(folder / "").parent_path().filename().string() + ending;
  const Status written_here = withdrawals.write_quotations(here, as_bytes(page), readers);
  if (written_here) return here;
  return written.error().with_detail(written.error().detail +
                                     "; choose another place with -o FILE");
}

Status report(const ReportFlags& flags) {
  HIPPOCRYPT_TRY(const Run run, Run::open(flags.run));
  const app::KnownWithdrawals withdrawals{run.folder()};
  HIPPOCRYPT_TRY(const std::string page, run.report({flags.is_shareable, version_line()}));
  if (flags.out == "-") {
    std::cout << page;
    return {};
  }
  HIPPOCRYPT_TRY(const auto file, write_page(run.folder(), flags, page, withdrawals));
  if (!flags.json) {
    std::cout << file.string() << '\n';
    return {};
  }
  HIPPOCRYPT_TRY(const auto record, federation::load_run_record(run.folder()));
  const auto metrics = read_run_metrics(run.folder());
  print_result({{"run", record.run},
                {"report", file.string()},
                {"bytes", page.size()},
                {"damaged_lines", metrics && !flags.is_shareable ? metrics->damaged : 0}});
  return {};
}

}  // namespace

void add_report(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "report", "Write a run's losses, budgets, time and traffic as one HTML page");
  auto& flags = set_work<ReportFlags>(command, report, exit_code);
  add_required(command, "run", flags.run, "Name or folder of the run");
  allow_standard_output(
      command.add_option(
          "-o,--output,--out", flags.out,
          "Output file, or - for standard output; default: report.html in the run folder, "
          "or RUN.html here if that folder is read-only"),
      Messages::are_kept_apart_by_command);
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
