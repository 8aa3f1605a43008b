// hippocrypt plan: what a run will cost, before it starts.

#include <iostream>

#include "app/common/scratch_folder.hpp"
#include "app/config/load_config.hpp"
#include "app/config/site_config.hpp"
#include "app/planning/run_plan.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"

namespace hippocrypt::cli {
namespace {

struct PlanFlags {
  std::string config;
  std::vector<std::string> overrides;
  std::optional<std::string> oracle;
  AssumedServer assumed;
  bool no_calibration = false;
  bool first_use = false;
  bool json = false;
};

/// A federation as one process runs it.
Result<PlanOptions> options_of_run(const PlanFlags& flags) {
  const auto overrides = with_oracle(flags.overrides, flags.oracle);
  PlanOptions options;
  HIPPOCRYPT_TRY(options.config, load_config(flags.config, overrides));
  return options;
}

/// The part of one hospital, whose file this is.
Result<PlanOptions> options_of_site(const PlanFlags& flags) {
  if (flags.oracle) {
    return Error{Errc::invalid_config, "--oracle is for a federation's file; the runs of " +
                                           flags.config +
                                           " use the oracle that its federation's file names"};
  }
  HIPPOCRYPT_TRY(const auto site,
                 load_site_of(federation::PartyRole::hospital, flags.config, flags.overrides));
  PlanOptions options;
  HIPPOCRYPT_TRY(options.config, load_federation_of(site));
  options.site = PlannedSite{hospital_index(options.config, site), site};
  return options;
}

Status plan(const PlanFlags& flags) {
  HIPPOCRYPT_TRY(const bool is_site, is_site_file(flags.config));
  HIPPOCRYPT_TRY(auto options, is_site ? options_of_site(flags) : options_of_run(flags));
  HIPPOCRYPT_TRY(const auto scratch, ScratchFolder::create("plan"));
  options.scratch = scratch->next();
  options.config.privacy.is_first_use = flags.first_use;
  options.assumed = flags.assumed;
  options.calibrate = !flags.no_calibration;
  Progress progress{std::cerr, Progress::for_stderr()};
  progress.show({options.calibrate ? "reading the notes and timing steps" : "reading the notes"});
  HIPPOCRYPT_TRY(const auto foreseen, plan_run(options));
  progress.hide();
  print_either(flags.json, plan_json(foreseen), plan_text(foreseen));
  return {};
}

}  // namespace

void add_plan(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("plan", "Forecast what a run will cost: bytes, epsilon, memory, time");
  auto& flags = set_work<PlanFlags>(command, plan, exit_code);
  add_required(command, "config", flags.config, "The federation's TOML file, or a hospital's own");
  add_repeatable(command, "--set", flags.overrides,
                 "Override a setting of the file: key=value; repeatable");
  add_oracle(command, flags.oracle);
  command
      .add_option("--line", flags.assumed.megabits,
                  "Mbit/s of a line to a blind server, for the table of where to multiply")
      ->check(CLI::Range(0.1, 4e5));
  add_defaulted(command, "--server-speed", flags.assumed.speed,
                "How many times as fast as this machine that server is, unless it is measured")
      ->check(CLI::Range(0.01, 1e6));
  command.add_flag("--no-calibration", flags.no_calibration,
                   "Time no steps: forecast memory from shapes alone, and no time");
  command.add_flag("--first-use", flags.first_use,
                   "Plan a run that will be started with --first-use");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Nothing is charged: the timed steps use a ledger that is thrown away.\n"
      "A file with one hospital is planned as `train` runs it, one with several as `simulate`\n"
      "does, and a hospital's own file (site.toml) as `join` does, with the notes on this\n"
      "machine.\n"
      "Example:\n  hippocrypt plan configs/three_hospitals.toml --set run.rounds=20");
}

}  // namespace hippocrypt::cli
