// hippocrypt join: takes part in a real federation as a hospital.

#include <fmt/format.h>

#include <iostream>
#include <memory>

#include "app/common/interrupt.hpp"
#include "app/inference/session/adapter_source.hpp"
#include "app/preflight/site_preflight.hpp"
#include "app/records/runs/begun_settings.hpp"
#include "app/records/runs/brief_summary.hpp"
#include "app/records/runs/budget_tables.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/records/runs/run_summary.hpp"
#include "app/settings/site_config.hpp"
#include "app/study/party.hpp"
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

/// The hospital's own model is trained locally, which takes all weights of the base model.
bool can_train_own_model(const StoredResult& result) {
  return result.record.rounds_planned > 0 && site_of_client_part(result.folder).empty();
}

void print_participation(const StoredResult& result) {
  const auto& record = result.record;
  const auto& budgets = result.budgets;
  if (!result.evaluation || !result.evaluation->settings.counts_patients()) {
    std::cout << '\n'
              << loss_table(record) << '\n'
              << rounds_or_where(record, budgets) << '\n'
              << summary_table(budgets);
  }
  std::cout << caveat_lines(budgets) << '\n'
            << end_summary(result)
            << fmt::format("adapter: {}\nrun:     {}\n", record.adapter, result.folder.string())
            << verdict_lines(result);
  if (!can_train_own_model(result)) return;
  std::cout << fmt::format(
      "next: hippocrypt train --internal {}\n      trains this hospital's own model from the "
      "study's, and shows whether joining has paid\n",
      shell_word(result.folder.string()));
}

/// Returns a line with the command that a hospital runs next, or nothing.
std::string command_after(const StoredResult& result, const std::filesystem::path& site) {
  if (can_train_own_model(result))
    return "hippocrypt train --internal " + shell_word(result.folder.string()) +
           "   # tunes it further, for this hospital alone\n";
  if (result.record.rounds_planned > 0) return {};
  const auto written = written_settings_of(result.folder);
  if (!written || written->federation.overrides.empty()) return {};
  return "hippocrypt join " + shell_word(site.string()) + "   # to train\n";
}

/// Returns the site file. Given an answer instead, it installs that and checks the hospital first.
Result<std::filesystem::path> site_to_join(const JoinFlags& flags) {
  std::filesystem::path given = flags.run.config;
  std::error_code ignored;
  const bool is_answer =
      given.extension() == ".answer" ||
      (std::filesystem::is_regular_file(given, ignored) && read_study_file(given));
  if (!is_answer) return given;
  const auto here = find_site_file({});
  HIPPOCRYPT_TRY(auto site, here ? here : find_site_file(given.parent_path()));
  HIPPOCRYPT_TRY(const auto party, StudyParty::load(site));
  const auto now = WallTime::clock::now();
  HIPPOCRYPT_TRY_VOID(install_answer(party, given, now));
  PreflightOptions options;
  options.reach_out = false;  // The aggregator may start later, and `join` waits for it.
  HIPPOCRYPT_TRY(options.site,
                 load_site_of(federation::PartyRole::hospital, site, flags.run.overrides));
  HIPPOCRYPT_TRY(options.config, config_of_site(options.site));
  HIPPOCRYPT_TRY_VOID(first_failure(preflight(options, now)));
  std::cerr << log_line(flags.log.format(),
                        Notice::info("progress",
                                     "the certificate is installed, and keys, model, notes, "
                                     "budget, memory and disk are checked"));
  return site;
}

Status run_join(const JoinFlags& flags) {
  RunTerminal terminal{RunKind::join, flags.run, Progress::for_stderr(flags.log.format())};
  terminal.reload = &install_reload_handler();
  say_ready();
  HIPPOCRYPT_TRY(const auto file, site_to_join(flags));
  HIPPOCRYPT_TRY(const Config site, Config::load(file, flags.run.overrides));
  HIPPOCRYPT_TRY(const Run run, hippocrypt::join(site, terminal.options()));
  terminal.finish();
  HIPPOCRYPT_TRY(const StoredResult result, read_result(run.folder()));
  if (flags.run.json) {
    print_result(result_json(result));
  } else if (flags.run.verbose) {
    print_participation(result);
  } else {
    std::cout << brief_summary(result, command_after(result, file));
  }
  return {};
}

}  // namespace

void add_join(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("join", "Take part in a federation as a hospital; listens on no port");
  const auto flags = std::make_shared<JoinFlags>();
  add_required(command, "site", flags->run.config,
               "This hospital's site file (site.toml), or the coordinator's answer");
  add_repeatable(command, "--set", flags->run.overrides,
                 "Override a setting of the file, such as hospital.budget=4; repeatable");
  command.add_option("--run", flags->run.resume,
                     "Take part only in the aggregator's run of this name; needed to leave an "
                     "unfinished run for another");
  add_metrics_port(command, flags->run.metrics_port);
  flags->log.add_to(command);
  add_run_flags(command, flags->run);
  command.footer(
      "Waits for the aggregator, takes part until the run is over and leaves the final adapter in\n"
      "the hospital's folder. After a crash or a stop, the same command resumes the run.\n"
      "Examples:\n  hippocrypt join st-anna.answer --first-use\n  hippocrypt join site.toml");
  command.callback([flags, &exit_code] {
    const Status status = run_join(*flags);
    exit_code = status.has_value() ? exit_ok : log_error(flags->log.format(), status.error());
  });
}

}  // namespace hippocrypt::cli
