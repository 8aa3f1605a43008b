// hippocrypt preflight: whether a party of a federation is ready.

#include "app/planning/placement/choice.hpp"
#include "app/preflight/site_preflight.hpp"
#include "app/records/runs/begun_settings.hpp"
#include "app/settings/site_config.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli {
namespace {

struct PreflightFlags {
  std::string site;
  std::vector<std::string> overrides;
  bool offline = false;
  bool json = false;
};

/// Whether all is well; the checks are printed.
Result<bool> run_preflight(const PreflightFlags& flags) {
  PreflightOptions options;
  HIPPOCRYPT_TRY(options.site, load_site(flags.site, flags.overrides));
  HIPPOCRYPT_TRY(options.config, config_of_site(options.site));
  options.reach_out = !flags.offline;
  Result<std::string> placed = std::string{};
  if (options.reach_out && options.site.role == federation::PartyRole::hospital) {
    placed = place_blocks(options.config, std::nullopt, &options.site);
  }
  auto checks = preflight(options, std::chrono::system_clock::now());
  if (!placed) checks.push_back(failed("blocks", placed.error().detail));
  if (placed && !placed->empty()) checks.push_back(passed("blocks", *placed));
  print_either(flags.json, checks_json(checks), checks_text(checks));
  return all_passed(checks);
}

}  // namespace

void add_preflight(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "preflight", "Check that a hospital, server or aggregator is ready for a run");
  auto& flags = set_work<PreflightFlags>(command, run_preflight, exit_code);
  add_required(command, "site", flags.site,
               "Site file (TOML) of the hospital, blind server or aggregator");
  add_repeatable(command, "--set", flags.overrides,
                 "Override a setting of the site file; repeatable");
  command.add_flag("--offline", flags.offline, "Skip the checks that need the network");
  command.add_flag("--json", flags.json, "Print the checks as JSON");
  command.footer(
      "Checks names, certificate, keys, model, memory, disk and the party's own port. A hospital "
      "also\nreads its notes, checks that its privacy budget covers the run, connects to the "
      "aggregator and its\nservers, and checks port, clock, bandwidth (some seconds of traffic), "
      "latency and settings. A run\nthat is under way continues meanwhile.\n"
      "Exit code 1 if a check failed.\nExample:\n  hippocrypt preflight site.toml");
}

}  // namespace hippocrypt::cli
