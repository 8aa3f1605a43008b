// hippocrypt audit: what a run does, against what its ledger claims.

#include <iostream>

#include "app/audit/run_audit.hpp"
#include "app/common/interrupt.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"

namespace hippocrypt::cli {
namespace {

struct AuditFlags {
  AuditOptions audit;
  bool json = false;
};

/// Takes an unfinished bar off the terminal before it returns.
Result<AuditReport> audit_with_progress(AuditOptions options) {
  options.stop = &install_interrupt_handler();
  Progress progress{std::cerr, {progress_style_of_stderr(), terminal_columns()}};
  return audit_run(options, progress);
}

Result<bool> audit_passes(const AuditFlags& flags) {
  if (flags.audit.config.empty() && !flags.audit.overrides.empty()) {
    return Error{Errc::invalid_config, "--set changes the file of --config; give --config, too"};
  }
  HIPPOCRYPT_TRY(const AuditReport report, audit_with_progress(flags.audit));
  print_either(flags.json, audit_json(report), audit_text(report));
  return report.passed();
}

}  // namespace

void add_audit(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand("audit", "Test a run's privacy guarantee empirically");
  auto& flags = set_work<AuditFlags>(command, audit_passes, exit_code);
  add_required(command, "run", flags.audit.run, "Name of a run under runs/, or its folder");
  command.add_option(
      "--config", flags.audit.config,
      "Configuration file of the run, if the run does not record it or it has moved");
  add_repeatable(command, "--set", flags.audit.overrides,
                 "Override a setting of --config; repeatable");
  command.add_option("--hospital", flags.audit.hospital, "Audit only this hospital");
  command
      .add_option("--server-steps", flags.audit.server_steps,
                  "Training steps over which the blind server's view is tested; default: 30, or 8 "
                  "with --quick")
      ->check(CLI::Range(std::size_t{3}, std::size_t{100'000}));
  command.add_flag("--quick", flags.audit.quick,
                   "Use smaller samples, which detect only gross errors");
  command.add_flag("--json", flags.json, "Print JSON");
  command.footer(
      "Exit code 1 when a check fails. No privacy budget is spent, and nothing leaves this "
      "machine.\n"
      "Example:\n"
      "  hippocrypt audit three_hospitals");
}

}  // namespace hippocrypt::cli
