// hippocrypt plan: what a run will cost, before it starts.

#include <iostream>

#include "app/settings/site_config.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/progress.hpp"
#include "hippocrypt/plan.hpp"

namespace hippocrypt::cli {
namespace {

struct PlanFlags {
  std::string config;
  std::vector<std::string> overrides;
  std::optional<std::string> oracle;
  PlanOptions options;
  bool no_calibration = false;
  bool json = false, verbose = false;
};

Status run_plan(const PlanFlags& flags) {
  HIPPOCRYPT_TRY(const bool is_site, is_site_file(flags.config));
  if (is_site && flags.oracle) {
    return Error{Errc::invalid_config, "--backend is for a federation's file; the runs of " +
                                           flags.config +
                                           " use the backend that its federation's file names"};
  }
  HIPPOCRYPT_TRY(const Config config,
                 Config::load(flags.config, with_oracle(flags.overrides, flags.oracle)));
  PlanOptions options = flags.options;
  options.calibrate = !flags.no_calibration;
  Progress progress{std::cerr, Progress::for_stderr()};
  progress.show({options.calibrate ? "reading the notes and timing steps" : "reading the notes"});
  HIPPOCRYPT_TRY(const auto forecast, hippocrypt::plan(config, options));
  progress.hide();
  // These two flags only change the table of backends.
  const bool is_whole = flags.verbose || options.bandwidth_mbit > 0 ||
                        options.server_speed != PlanOptions{}.server_speed;
  std::cout << (flags.json ? forecast.json : is_whole ? forecast.text : forecast.summary);
  return {};
}

}  // namespace

void add_plan(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("plan", "Forecast a run's epsilon, time, memory and network traffic");
  auto& flags = set_work<PlanFlags>(command, run_plan, exit_code);
  add_required(command, "config", flags.config,
               "TOML file of the run, or a hospital's site file (site.toml)");
  add_repeatable(command, "--set", flags.overrides,
                 "Override a setting of the file, such as run.rounds=3; repeatable");
  add_oracle(command, flags.oracle);
  add_engine(command, flags.overrides);
  command
      .add_option("--bandwidth", flags.options.bandwidth_mbit,
                  "Bandwidth to a blind server in Mbit/s; adds a row to the table of backends")
      ->check(CLI::Range(0.1, 4e5));
  add_defaulted(command, "--server-speed", flags.options.server_speed,
                "Speed of the blind server as a multiple of this machine's, unless it is measured")
      ->check(CLI::Range(0.01, 1e6));
  command.add_flag("--no-calibration", flags.no_calibration,
                   "Do not time real steps: estimates memory from the model's shape, and no time");
  command.add_flag("--first-use", flags.options.first_use,
                   "Plan a run that will open a new privacy account with --first-use");
  command.add_flag("--allow-overlap", flags.options.allow_overlap,
                   "Plan a run that will be started with --allow-overlap");
  add_verbose(command, flags.verbose,
              "Also show the derived settings, the alternatives and all details");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "No privacy budget is spent: the timed steps and their results are discarded.\n"
      "A file with one hospital is planned as `train` runs it, one with several as `simulate`\n"
      "does, and a hospital's site file as `join` does, with the notes on this machine.\n"
      "With an encoder and no [task], it forecasts `extract` or `classify` on the notes.\n"
      "Example:\n  hippocrypt plan configs/three_hospitals.toml --set run.rounds=20");
}

}  // namespace hippocrypt::cli
