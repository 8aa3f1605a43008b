// hippocrypt audit: what a run does, against what its ledger claims, or whether a GPU computes
// correctly.

#include <iostream>

#include "app/audit/device_audit.hpp"
#include "app/audit/run_audit.hpp"
#include "app/common/interrupt.hpp"
#include "app/compare/memorisation.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"

namespace hippocrypt::cli {
namespace {

struct AuditFlags {
  AuditOptions audit;
  DeviceAuditOptions device;
  bool json = false, only_memorisation = false;
};

struct RunFindings {
  std::optional<AuditReport> checks;
  std::optional<compare::Memorisation> memorisation;
};

/// Takes an unfinished bar off the terminal before it returns.
Result<RunFindings> audit_with_progress(const AuditFlags& flags) {
  AuditOptions options = flags.audit;
  options.stop = &install_interrupt_handler();
  Progress progress{std::cerr, {progress_style_of_stderr(), terminal_columns()}};
  RunFindings found;
  if (!flags.only_memorisation) {
    HIPPOCRYPT_TRY(found.checks, audit_run(options, progress));
    if (options.quick) return found;
  }
  auto memorisation = compare::audit_memorisation(options, progress);
  if (memorisation) {
    found.memorisation = std::move(*memorisation);
  } else if (found.checks && memorisation.error().code != Errc::cancelled) {
    found.checks->skipped.push_back("memorisation: " + memorisation.error().detail);
  } else {
    return memorisation.error();
  }
  return found;
}

void print_findings(const RunFindings& found, bool is_json) {
  auto json = found.checks ? audit_json(*found.checks) : nlohmann::ordered_json::object();
  json["memorisation"] = found.memorisation ? memorisation_json(*found.memorisation) : nullptr;
  std::string text = found.memorisation ? memorisation_text(*found.memorisation) : "";
  if (found.checks) text += (text.empty() ? "" : "\n") + audit_text(*found.checks);
  print_either(is_json, json, text);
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
  if (flags.audit.run.empty() && (!flags.only_memorisation || flags.audit.config.empty()))
    return Error{Errc::invalid_config,
                 "a run is required; name one, or test a GPU with --device cuda"};
  if (flags.audit.config.empty() && !flags.audit.overrides.empty()) {
    return Error{Errc::invalid_config, "--set changes the file of --config; give --config, too"};
  }
  HIPPOCRYPT_TRY(const RunFindings found, audit_with_progress(flags));
  print_findings(found, flags.json);
  return !found.checks || found.checks->passed();
}

}  // namespace

void add_audit(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "audit", "Test a run's privacy empirically, and show what a model memorises");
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
                   "Use smaller samples, which detect only gross errors, and plant no secrets");
  command
      .add_flag("--memorisation,--memorization", flags.only_memorisation,
                "Only train a practice run, or the file of --config, with planted secrets, with "
                "and without noise")
      ->excludes("--quick", "--device", "--server-steps");
  command.add_flag("--json", flags.json, "Print JSON");
  command.footer(
      "Exit code 1 when a check fails. No privacy budget is spent, and nothing leaves this "
      "machine.\n"
      "Examples:\n"
      "  hippocrypt audit three_hospitals\n"
      "  hippocrypt audit fine_tune --memorisation\n"
      "  hippocrypt audit --device cuda --precision bf16");
}

}  // namespace hippocrypt::cli
