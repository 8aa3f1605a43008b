// hippocrypt simulate: a whole federation in this process, from one TOML.

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <cmath>
#include <filesystem>
#include <iostream>
#include <nlohmann/json.hpp>
#include <numeric>
#include <optional>
#include <string>

#include "actors/simulation.hpp"
#include "app/common/interrupt.hpp"
#include "app/common/privacy_claim.hpp"
#include "app/common/quantities.hpp"
#include "app/common/run_lookup.hpp"
#include "app/common/stop_request.hpp"
#include "app/common/text_table.hpp"
#include "app/config/load_config.hpp"
#include "app/planning/placement/choice.hpp"
#include "app/report/report_data.hpp"
#include "app/runs/forward_accounts.hpp"
#include "app/runs/invocation.hpp"
#include "app/runs/run_budgets.hpp"
#include "app/runs/run_summary.hpp"
#include "base/file.hpp"
#include "base/parallel.hpp"
#include "base/resident_memory.hpp"
#include "cli/commands/before_charging.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/training_display.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "cli/support/round_console.hpp"
#include "cli/support/service.hpp"
#include "federation/aggregator/run_store.hpp"
#include "federation/aggregator/strategies/strategy_table.hpp"
#include "federation/client/training/alone_training.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/run_record.hpp"
#include "federation/report/metrics_writer.hpp"
#include "federation/report/prometheus_page.hpp"
#include "federation/secagg/common/configured.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {
namespace {

using federation::AloneComparison;

struct SimulateFlags {
  std::string config;
  std::vector<std::string> overrides;
  std::optional<std::string> oracle;
  std::string runs = "runs";
  std::optional<std::string> resume;
  std::string continues;  ///< a run or an adapter's folder
  std::optional<std::string> events;
  bool compare_alone = false;
  std::optional<std::uint16_t> metrics_port;
  ChargingFlags charging;
  bool verbose = false;
  bool json = false;
};

/// Off a terminal a round is one line, however long it takes.
ProgressStyle style_of_rounds() {
  const ProgressStyle style = progress_style_of_stderr();
  return style == ProgressStyle::lines ? ProgressStyle::ends : style;
}

nlohmann::ordered_json to_json(const federation::RunRecord& record, federation::PrivacyUnit unit,
                               const std::vector<HospitalBudget>& budgets,
                               const std::vector<HospitalForward>& forward) {
  nlohmann::ordered_json hospitals = nlohmann::ordered_json::array();
  for (const auto& hospital : record.hospitals) {
    hospitals.push_back({{"name", hospital.name},
                         {"loss_before", hospital.loss_before},
                         {"loss_after", hospital.loss_after},
                         {"epsilon", hospital.epsilon},
                         {"delta_total", record.delta + hospital.delta_overflow},
                         {"budget", hospital.budget},
                         {"steps", hospital.steps},
                         {"rounds_sat_out", hospital.rounds_sat_out},
                         {"failure", hospital.failure}});
  }
  return {{"run", record.run},
          {"oracle", record.oracle},
          {"rounds", record.rounds},
          {"seconds", record.seconds},
          {"bytes_up", record.bytes_up},
          {"bytes_down", record.bytes_down},
          {"adapter", record.adapter},
          {"delta", record.delta},
          {"unit", to_string(unit)},
          {"relation", relation_of(budgets)},
          {"hospitals", std::move(hospitals)},
          {"dp_forward", forward_json(forward)}};
}

constexpr std::size_t most_listed = 12;  // hospitals that get lines of their own at the end

/// What the tables leave out of a large federation.
std::string large_summary(const federation::RunRecord& record) {
  double before = 0, after = 0;
  std::size_t count = 0;
  for (const auto& hospital : record.hospitals) {
    if (!std::isfinite(hospital.loss_before) || !std::isfinite(hospital.loss_after)) continue;
    before += hospital.loss_before;
    after += hospital.loss_after;
    ++count;
  }
  const auto all = static_cast<double>(std::max<std::size_t>(count, 1));
  return fmt::format(
      "held-out loss, mean of {} hospitals: {:.4f} before, {:.4f} after\n"
      "(`hippocrypt report` and `hippocrypt budget` show every hospital and round)\n",
      count, before / all, after / all);
}

void print_result(const actors::SimulationResult& result, federation::PrivacyUnit unit,
                  const std::vector<HospitalBudget>& budgets,
                  const std::vector<HospitalForward>& forward) {
  const auto& record = result.record;
  const std::string forward_lines = forward_text(record, forward);
  const bool large = record.hospitals.size() > most_listed;
  const std::string tables = large ? large_summary(record)
                                   : loss_table(record) + '\n' + rounds_or_where(record, budgets) +
                                         '\n' + summary_table(budgets);
  std::cout
      << '\n'
      << tables << claim_line(to_string(unit)) << caveat_lines(budgets)
      << (forward_lines.empty() ? "" : "\n") << forward_lines
      << fmt::format(
             "\n{}{} rounds in {:.1f} s, oracle {}; {:.1f} MB to the blind server, {:.1f} MB back"
             "\nadapter: {}\nrun:     {}\n",
             end_summary(record, budgets), record.rounds, record.seconds, record.oracle,
             static_cast<double>(record.bytes_up) / 1e6,
             static_cast<double>(record.bytes_down) / 1e6, record.adapter,
             result.run_folder.string());
}

/// One line a strategy, from the table that the aggregator chooses from.
std::string strategy_list() {
  TextTable table{
      {{"strategy"}, {"secagg"}, {"what it does"}, {"keys of [aggregation]"}, {"source"}}};
  for (const federation::StrategyRow& row : federation::strategy_table()) {
    table.add_row({row.name, row.needs_each_update ? "no" : "yes", std::string{row.summary},
                   std::string{row.keys}, std::string{row.source}});
  }
  return table.str();
}

/// {version, pooled_tokens, start, federated, alone: {hospital: loss}}; losses a token.
nlohmann::ordered_json alone_json(const AloneComparison& comparison) {
  nlohmann::ordered_json alone = nlohmann::ordered_json::object();
  for (const auto& [name, loss] : comparison.alone) alone[name] = loss;
  return {{"version", comparison_version},
          {"pooled_tokens", comparison.pooled_tokens},
          {"start", comparison.start},
          {"federated", comparison.federated},
          {"alone", std::move(alone)}};
}

/// After the federation: trains every hospital alone and writes RUN/alone.json. Errors: those of
/// compare_alone and of reading the last global adapter; io.
Result<AloneComparison> compare_with_alone(const federation::FederationConfig& config,
                                           const std::filesystem::path& run_folder,
                                           const federation::RunRecord& record,
                                           const std::atomic<bool>& stop, Progress& progress) {
  federation::AloneOptions options;
  options.config = config;
  HIPPOCRYPT_TRY(options.federated, federation::RunStore{run_folder}.load_global(record.rounds));
  if (config.aggregation.strategy == federation::StrategyKind::scaffold) {
    options.federated.resize(options.federated.size() / 2);  // the rest are control variates
  }
  options.folder = run_folder / "alone";
  options.run = record.run;
  options.threads = machine_threads();
  options.stop = &stop;
  progress.begin("alone", config.hospitals.size());
  options.on_trained = [&progress](const std::string& hospital) { progress.advance(1, hospital); };
  HIPPOCRYPT_TRY(auto comparison, federation::compare_alone(options));
  progress.end(fmt::format("{} hospitals trained by themselves", comparison.alone.size()));
  HIPPOCRYPT_TRY_VOID(write_file_atomically(run_folder / "alone.json",
                                            as_bytes(alone_json(comparison).dump(2) + "\n")));
  return comparison;
}

/// A table and what it is of.
std::string alone_text(const AloneComparison& comparison) {
  TextTable table{{{"adapter"}, {"loss", Align::right}, {"change", Align::right}}};
  const auto row = [&](const std::string& name, double loss) {
    table.add_row({name, fmt::format("{:.4f}", loss), change_text(comparison.start, loss)});
  };
  row("at the start", comparison.start);
  row("federated", comparison.federated);
  for (const auto& [name, loss] : comparison.alone) row(name + " alone", loss);
  return fmt::format("all hospitals' held-out notes together, {} tokens\n",
                     comparison.pooled_tokens) +
         table.str();
}

/// Errors: those of check_overlap and announce_run.
Status prepare_charging(const actors::SimulationOptions& options, const ChargingFlags& flags,
                        Progress& progress) {
  std::vector<std::size_t> all(options.config.hospitals.size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  const IntendedRun intended{options.config, std::move(all), options.resume};
  HIPPOCRYPT_TRY_VOID(check_overlap(intended, progress));
  return announce_run(intended, flags.yes, progress, *options.stop);
}

Status simulate(const SimulateFlags& flags) {
  if (flags.config.empty() == !flags.resume) {
    throw CLI::ValidationError("simulate", "takes a config, or --resume RUN");
  }
  const auto overrides = with_oracle(flags.overrides, flags.oracle);
  actors::SimulationOptions options;
  Invocation invocation{flags.config, overrides};
  if (flags.resume) {
    HIPPOCRYPT_TRY(options.resume, federation::find_run_folder(*flags.resume));
    HIPPOCRYPT_TRY(invocation, invocation_of_run(*options.resume));
    for (const auto& override : overrides) invocation.overrides.push_back(override);
  }
  std::optional<StopRequests> stop_requests;
  options.on_run_folder = [&](const std::filesystem::path& folder) -> Status {
    HIPPOCRYPT_TRY_VOID(keep_placement(options.config.encryption, folder));
    stop_requests.emplace(folder);
    return flags.resume ? Status{} : save_invocation(folder, invocation);
  };
  HIPPOCRYPT_TRY(options.config, load_config(invocation.config.string(), invocation.overrides));
  options.config.privacy.is_first_use = flags.charging.first_use;
  HIPPOCRYPT_TRY_VOID(federation::check_ledger_place(options.config.privacy));
  if (flags.compare_alone) {
    HIPPOCRYPT_TRY_VOID(federation::check_may_train_alone(options.config));
  }
  if (flags.verbose) std::cerr << federation::secagg::details_of(options.config) << '\n';
  options.runs = flags.runs;
  if (!flags.continues.empty()) {
    HIPPOCRYPT_TRY(options.continues, find_adapter(flags.runs, flags.continues));
  }
  options.stop = &install_interrupt_handler();
  Progress progress{std::cerr, {style_of_rounds(), terminal_columns(), LogFormat::plain, true}};
  HIPPOCRYPT_TRY_VOID(prepare_charging(options, flags.charging, progress));
  RoundConsole console{progress};
  federation::metrics::PrometheusPage page{options.config.run.name};
  std::optional<federation::metrics::MetricsWriter> events;
  if (flags.events) events.emplace(*flags.events, options.config.run.name);
  options.on_event = [&](const federation::metrics::Event& event) {
    console.hear(event);
    page.add(event);
    if (events) events->write(event);
  };
  HIPPOCRYPT_TRY(const auto server, serve_metrics(flags.metrics_port,
                                                  [&page] { return page.text(resident_bytes()); }));
  if (server) {
    progress.note(fmt::format("metrics: http://127.0.0.1:{}/metrics", server->port()));
  }
  progress.show({"measuring this machine"});
  HIPPOCRYPT_TRY(const std::string placed, place_blocks(options.config, options.resume));
  progress.hide();
  if (!placed.empty()) progress.note(placed);
  TrainingDisplay display{progress, options.config.hospitals.size(), options.config.run.rounds};
  options.on_work = display.listener();
  HIPPOCRYPT_TRY(const auto result, actors::simulate(options));
  progress.hide();
  if (events && !events->status())
    std::cerr << "warning: " << events->status().error().detail << '\n';
  HIPPOCRYPT_TRY(const auto budgets, read_budgets(result.run_folder, result.record));
  HIPPOCRYPT_TRY(const auto forward, read_forward_accounts(result.run_folder, result.record));
  std::optional<federation::AloneComparison> alone;
  if (flags.compare_alone) {
    HIPPOCRYPT_TRY(alone, compare_with_alone(options.config, result.run_folder, result.record,
                                             *options.stop, progress));
  }
  if (flags.json) {
    auto document = to_json(result.record, options.config.privacy.unit, budgets, forward);
    if (alone) document["compared"] = alone_json(*alone);
    print_json(std::cout, document);
  } else {
    print_result(result, options.config.privacy.unit, budgets, forward);
    if (alone) std::cout << '\n' << alone_text(*alone);
  }
  return {};
}

}  // namespace

void add_simulate(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "simulate", "Run a whole federation in this process: hospitals, blind server, aggregator");
  auto& flags = set_work<SimulateFlags>(command, simulate, exit_code);
  command.add_option("config", flags.config, "The federation's TOML file");
  add_repeatable(
      command, "--set", flags.overrides,
      "Override a setting of the file, such as run.rounds=3 or hospital.st-anna.budget=4; "
      "repeatable");
  add_oracle(command, flags.oracle);
  add_defaulted(command, "--runs", flags.runs, "Where run folders go");
  auto* const alone =
      command.add_flag("--compare-alone", flags.compare_alone,
                       "Also train every hospital by itself, for as long and from the same start, "
                       "and compare all adapters on all held-out notes");
  auto* const resume =
      command.add_option("--resume", flags.resume,
                         "Continue this run, a name under runs/ or a folder, where it stopped");
  command
      .add_option("--continue", flags.continues,
                  "Begin a new run from the adapter of an earlier one: a run's name, or an "
                  "adapter's folder")
      ->excludes(alone)
      ->excludes(resume);
  add_metrics_port(command, flags.metrics_port);
  command.add_option("--events", flags.events,
                     "Also write what happens to this file or pipe, in the lines of metrics.jsonl");
  add_charging_flags(command, flags.charging);
  command.add_flag("--verbose", flags.verbose, "Also say how secure aggregation is set up");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  const auto list = [] {
    std::cout << strategy_list();
    throw CLI::Success{};
  };
  command
      .add_flag_callback("--list-strategies", list,
                         "List the values of aggregation.strategy and exit")
      ->trigger_on_parse();
  command.footer("Example:\n  hippocrypt simulate configs/three_hospitals.toml --set run.seed=2");
}

}  // namespace hippocrypt::cli
