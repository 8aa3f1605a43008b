// hippocrypt audit: what a run does, against what its ledger claims, or whether a GPU computes
// correctly.

#include <iostream>

#include "app/audit/device_audit.hpp"
#include "app/audit/run_audit.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "common/interrupt.hpp"

namespace hippocrypt::cli {
namespace {

struct AuditFlags {
  AuditOptions audit;
  DeviceAuditOptions device;
  bool json = false;
};

/// Takes an unfinished bar off the terminal before it returns.
Result<AuditReport> audit_with_progress(AuditOptions options) {
  options.stop = &install_interrupt_handler();
  Progress progress{std::cerr, {progress_style_of_stderr(), terminal_columns()}};
  return audit_run(options, progress);
}

Result<DeviceReport> audit_device_with_progress(const AuditFlags& flags) {
  DeviceAuditOptions options = flags.device;
  options.overrides = flags.audit.overrides;
  options.quick = flags.audit.quick;
  options.stop = &install_interrupt_handler();
  Progress progress{std::cerr, {progress_style_of_stderr(), terminal_columns()}};
  return audit_device(options, progress);
}

void add_device_audit_flags(CLI::App& command, DeviceAuditOptions& options) {
  auto* const device =
      command
          .add_option("--device", options.device,
                      "Instead of a run, test the PyTorch worker on this device, such as cuda")
          ->type_name("DEVICE")
          ->excludes("run", "--config", "--hospital", "--server-steps");
  add_repeatable(command, "--model", options.models,
                 "Model to test the device with; repeatable; default: a tiny decoder and encoder")
      ->needs(device);
  add_precision(command, options.precision)->needs(device);
}

Result<bool> audit_passes(const AuditFlags& flags) {
  if (!flags.device.device.empty()) {
    HIPPOCRYPT_TRY(const DeviceReport report, audit_device_with_progress(flags));
    print_either(flags.json, device_report_json(report), device_report_text(report));
    return report.passed();
  }
  if (flags.audit.run.empty())
    return Error{Errc::invalid_config,
                 "a run is required; name one, or test a GPU with --device cuda"};
  if (flags.audit.config.empty() && !flags.audit.overrides.empty()) {
    return Error{Errc::invalid_config, "--set changes the file of --config; give --config, too"};
  }
  HIPPOCRYPT_TRY(const AuditReport report, audit_with_progress(flags.audit));
  print_either(flags.json, audit_json(report), audit_text(report));
  return report.passed();
}

}  // namespace

void add_audit(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("audit", "Test a run's privacy guarantee empirically, or a GPU");
  auto& flags = set_work<AuditFlags>(command, audit_passes, exit_code);
  command.add_option("run", flags.audit.run, "Name of a run under runs/, or its folder");
  command.add_option(
      "--config", flags.audit.config,
      "Configuration file of the run, if the run does not record it or it has moved");
  add_repeatable(command, "--set", flags.audit.overrides,
                 "Override a setting of --config or of the device test; repeatable");
  command.add_option("--hospital", flags.audit.hospital, "Audit only this hospital");
  command
      .add_option("--server-steps", flags.audit.server_steps,
                  "Training steps over which the blind server's view is tested; default: 30, or 8 "
                  "with --quick")
      ->check(CLI::Range(std::size_t{3}, std::size_t{100'000}));
  add_device_audit_flags(command, flags.device);
  command.add_flag("--quick", flags.audit.quick,
                   "Use smaller samples, which detect only gross errors");
  command.add_flag("--json", flags.json, "Print JSON");
  command.footer(
      "Exit code 1 when a check fails. No privacy budget is spent, and nothing leaves this "
      "machine.\n"
      "Examples:\n"
      "  hippocrypt audit three_hospitals\n"
      "  hippocrypt audit --device cuda --precision bf16");
}

}  // namespace hippocrypt::cli
