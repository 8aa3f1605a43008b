// hippocrypt join: takes part in a real federation as a hospital.

#include <fmt/format.h>

#include <atomic>
#include <iostream>
#include <memory>
#include <optional>

#include "actors/processes/hospital_process.hpp"
#include "app/common/interrupt.hpp"
#include "app/common/stop_request.hpp"
#include "app/config/site_config.hpp"
#include "app/inference/hint_maker.hpp"
#include "app/network/hospital_servers.hpp"
#include "app/network/site_endpoints.hpp"
#include "app/planning/placement/choice.hpp"
#include "app/runs/run_summary.hpp"
#include "app/training/remaining_run.hpp"
#include "base/resident_memory.hpp"
#include "cli/commands/before_charging.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/training_display.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "cli/support/round_console.hpp"
#include "cli/support/service.hpp"
#include "federation/client/state/own_account.hpp"
#include "federation/report/prometheus_page.hpp"

namespace hippocrypt::cli {
namespace {

struct JoinFlags {
  std::string site;
  std::vector<std::string> overrides;
  std::string run;
  std::optional<std::uint16_t> metrics_port;
  LogFlag log;
  ChargingFlags charging;
  bool json = false;
};

nlohmann::ordered_json to_json(const actors::RunResult& result,
                               const std::vector<HospitalBudget>& budgets) {
  const auto& record = result.record;
  const auto& own = record.hospitals.front();
  return {{"run", record.run},
          {"folder", result.run_folder.string()},
          {"hospital", own.name},
          {"rounds", record.rounds},
          {"seconds", record.seconds},
          {"loss_before", own.loss_before},
          {"loss_after", own.loss_after},
          {"epsilon", own.epsilon},
          {"delta_total", record.delta + own.delta_overflow},
          {"relation", relation_of(budgets)},
          {"budget", own.budget},
          {"steps", own.steps},
          {"rounds_sat_out", own.rounds_sat_out},
          {"adapter", record.adapter}};
}

/// What a hospital's page of metrics shows.
class HospitalPage {
 public:
  HospitalPage(const std::string& run, std::shared_ptr<const std::atomic<bool>> connected)
      : page_{run}, connected_{std::move(connected)} {}
  void add(const federation::metrics::Event& event) { page_.add(event); }
  std::string text() const {
    return page_.text(resident_bytes()) +
           fmt::format(
               "# HELP hippocrypt_connected 1 while there is a session with the aggregator.\n"
               "# TYPE hippocrypt_connected gauge\nhippocrypt_connected {}\n",
               *connected_ ? 1 : 0);
  }

 private:
  federation::metrics::PrometheusPage page_;
  const std::shared_ptr<const std::atomic<bool>> connected_;
};

void print(const actors::RunResult& result, const std::vector<HospitalBudget>& budgets) {
  const auto& record = result.record;
  std::cout << '\n'
            << loss_table(record) << '\n'
            << rounds_or_where(record, budgets) << '\n'
            << summary_table(budgets) << caveat_lines(budgets) << '\n'
            << end_summary(record, budgets)
            << fmt::format("adapter: {}\nrun:     {}\n", record.adapter,
                           result.run_folder.string());
}

std::optional<std::filesystem::path> unfinished_run(const actors::HospitalProcessOptions& options) {
  if (!options.run.empty()) return options.folder / options.run;
  return unfinished_run_of(options.folder, options.config.run.name);
}

/// Errors: those of check_overlap, begins_account and announce_run.
Status prepare_charging(const actors::HospitalProcessOptions& options, const ChargingFlags& flags,
                        Progress& progress) {
  HIPPOCRYPT_TRY(const auto account, federation::account_place(options.config, options.index));
  if (flags.first_use && privacy::HospitalAccount::is_known(account)) {
    progress.note("--first-use is no longer needed: " + account.hospital +
                  " has a privacy account; leave it out, so that a lost account is noticed");
  }
  const auto name = options.run.empty() ? options.config.run.name : options.run;
  const IntendedRun intended{
      options.config, {options.index}, unfinished_run_of(options.folder, name)};
  HIPPOCRYPT_TRY_VOID(check_overlap(intended, progress));
  HIPPOCRYPT_TRY_VOID(federation::begins_account(options.config, options.index, flags.first_use));
  return announce_run(intended, flags.yes, progress, *options.stop);
}

Status join(const JoinFlags& flags) {
  actors::HospitalProcessOptions options;
  options.stop = &install_interrupt_handler();
  options.reload = &install_reload_handler();
  say_ready();
  HIPPOCRYPT_TRY(const auto site,
                 load_site_of(federation::PartyRole::hospital, flags.site, flags.overrides));
  HIPPOCRYPT_TRY(options.config, load_federation_of(site));
  options.index = hospital_index(options.config, site);
  options.aggregator = connector_options(site.tls, site.hospital.aggregator, net::Role::aggregator);
  options.servers = server_peers(site);
  options.folder = site.hospital.folder;
  options.signing_key = site.hospital.signing_key;
  options.report_budget = site.hospital.report_budget;
  options.run = flags.run;
  options.is_first_use = options.config.privacy.is_first_use = flags.charging.first_use;
  Progress progress{std::cerr, Progress::for_stderr(flags.log.format())};
  HIPPOCRYPT_TRY_VOID(prepare_charging(options, flags.charging, progress));
  RoundConsole console{progress};
  TrainingDisplay display{progress, 1, options.config.run.rounds};
  options.on_work = display.listener();
  HIPPOCRYPT_TRY(const std::string placed,
                 place_blocks(options.config, unfinished_run(options), &site));
  if (!placed.empty()) progress.note(placed);
  options.hints = site_hints(site.hospital, options.config);
  bool has_run = false;
  std::optional<StopRequests> stop_requests;
  HospitalPage page{options.config.run.name, options.connected};
  options.on_event = [&](const federation::metrics::Event& event) {
    console.hear(event);
    page.add(event);
  };
  HIPPOCRYPT_TRY(const auto server,
                 serve_metrics(flags.metrics_port, [&page] { return page.text(); }));
  if (server) {
    progress.note(fmt::format("metrics: http://127.0.0.1:{}/metrics", server->port()));
  }
  options.on_run_folder = [&](const std::filesystem::path& folder) -> Status {
    HIPPOCRYPT_TRY_VOID(keep_placement(options.config.encryption, folder));
    has_run = true;
    progress.show({"preparing the model and the notes"});
    stop_requests.emplace(folder);
    progress.note("joined; this hospital keeps the run in " + folder.string());
    return Status{};
  };
  // From then on they are events.
  options.on_progress = [&](const federation::Progress& event) {
    if (!has_run) progress.note(event.source + ": " + event.text);
  };
  progress.show({"waiting for the aggregator"});
  HIPPOCRYPT_TRY(const auto result, actors::join_federation(options));
  progress.hide();
  HIPPOCRYPT_TRY(const auto budgets, read_budgets(result.run_folder, result.record));
  if (flags.json) {
    print_json(std::cout, to_json(result, budgets));
  } else {
    print(result, budgets);
  }
  return {};
}

}  // namespace

void add_join(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("join", "Take part in a federation as a hospital; listens on no port");
  const auto flags = std::make_shared<JoinFlags>();
  add_required(command, "site", flags->site, "This hospital's TOML file");
  add_repeatable(command, "--set", flags->overrides,
                 "Override a setting of the file, such as hospital.budget=4; repeatable");
  add_charging_flags(command, flags->charging);
  command.get_option("--first-use")
      ->description(
          "State that these patients were never trained on: needed once, when the "
          "hospital has no privacy account yet");
  command.add_option("--run", flags->run,
                     "Take part only in this run of the aggregator; needed to leave an "
                     "unfinished run for another");
  add_metrics_port(command, flags->metrics_port);
  flags->log.add_to(command);
  command.add_flag("--json", flags->json, "Print the result as JSON");
  command.footer(
      "Waits for the aggregator, takes part until the run is over and leaves the final adapter in\n"
      "the hospital's folder. After a crash or a stop, the same command continues the run.\n"
      "Examples:\n  hippocrypt join site.toml --first-use\n  hippocrypt join site.toml");
  command.callback([flags, &exit_code] {
    const Status status = join(*flags);
    exit_code = status.has_value() ? exit_ok : log_error(flags->log.format(), status.error());
  });
}

}  // namespace hippocrypt::cli
