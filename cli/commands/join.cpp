// hippocrypt join: takes part in a real federation as a hospital.

#include <fmt/format.h>

#include <iostream>
#include <memory>

#include "app/common/interrupt.hpp"
#include "app/runs/run_result.hpp"
#include "app/runs/run_summary.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/run_terminal.hpp"
#include "cli/support/output.hpp"
#include "cli/support/service.hpp"

namespace hippocrypt::cli {
namespace {

struct JoinFlags {
  RunFlags run;
  LogFlag log;
};

void print_participation(const StoredResult& result) {
  const auto& record = result.record;
  const auto& budgets = result.budgets;
  std::cout << '\n'
            << loss_table(record) << '\n'
            << rounds_or_where(record, budgets) << '\n'
            << summary_table(budgets) << caveat_lines(budgets) << '\n'
            << end_summary(record, budgets)
            << fmt::format("adapter: {}\nrun:     {}\n", record.adapter, result.folder.string())
            << verdict_lines(result);
}

Status run_join(const JoinFlags& flags) {
  RunTerminal terminal{RunKind::join, flags.run, Progress::for_stderr(flags.log.format())};
  terminal.reload = &install_reload_handler();
  say_ready();
  HIPPOCRYPT_TRY(const Config site, Config::load(flags.run.config, flags.run.overrides));
  HIPPOCRYPT_TRY(const Run run, hippocrypt::join(site, terminal.options()));
  terminal.finish();
  HIPPOCRYPT_TRY(const StoredResult result, read_result(run.folder()));
  flags.run.json ? print_json(std::cout, result_json(result)) : print_participation(result);
  return {};
}

}  // namespace

void add_join(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("join", "Take part in a federation as a hospital; listens on no port");
  const auto flags = std::make_shared<JoinFlags>();
  add_required(command, "site", flags->run.config, "This hospital's site file (site.toml)");
  add_repeatable(command, "--set", flags->run.overrides,
                 "Override a setting of the file, such as hospital.budget=4; repeatable");
  command.add_option("--run", flags->run.resume,
                     "Take part only in the aggregator's run of this name; needed to leave an "
                     "unfinished run for another");
  add_metrics_port(command, flags->run.metrics_port);
  flags->log.add_to(command);
  add_run_flags(command, flags->run);
  command.get_option("--first-use")
      ->description(
          "State that these patients were never trained on: needed once, when the "
          "hospital has no privacy account yet");
  command.footer(
      "Waits for the aggregator, takes part until the run is over and leaves the final adapter in\n"
      "the hospital's folder. After a crash or a stop, the same command resumes the run.\n"
      "Examples:\n  hippocrypt join site.toml --first-use\n  hippocrypt join site.toml");
  command.callback([flags, &exit_code] {
    const Status status = run_join(*flags);
    exit_code = status.has_value() ? exit_ok : log_error(flags->log.format(), status.error());
  });
}

}  // namespace hippocrypt::cli
