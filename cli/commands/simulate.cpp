// hippocrypt simulate: a whole federation in this process, from one TOML.

#include "cli/commands/simulate.hpp"

#include <fmt/format.h>

#include <iostream>
#include <optional>
#include <string>

#include "app/compare/alone_comparison.hpp"
#include "app/records/runs/brief_summary.hpp"
#include "app/records/runs/budget_tables.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/records/runs/run_summary.hpp"
#include "base/text_table.hpp"
#include "cli/commands/commands.hpp"
#include "cli/python/python_strategies.hpp"
#include "cli/support/output.hpp"
#include "federation/aggregator/strategies/strategy_table.hpp"
#include "federation/secagg/common/configured.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::cli {
namespace {

struct SimulateFlags {
  RunFlags run;
  std::string from_adapter;  ///< a run or an adapter's folder
  bool compare_alone = false;
};

/// Off a terminal a round is one line, however long it takes.
ProgressStyle style_of_rounds() {
  const ProgressStyle style = progress_style_of_stderr();
  return style == ProgressStyle::lines ? ProgressStyle::ends : style;
}

class SimulateTerminal final : public RunTerminal {
 public:
  explicit SimulateTerminal(const SimulateFlags& flags)
      : RunTerminal{RunKind::simulate,
                    flags.run,
                    {style_of_rounds(), terminal_columns(), LogFormat::plain, true}},
        own_flags_{flags} {}

  Status prepare(const federation::FederationConfig& config) override {
    if (own_flags_.compare_alone) HIPPOCRYPT_TRY_VOID(compare::check_may_train_alone(config));
    if (own_flags_.run.verbose) std::cerr << federation::secagg::details_of(config) << '\n';
    config_ = config;
    return RunTerminal::prepare(config);
  }
  const federation::FederationConfig& config() const { return config_; }

 private:
  const SimulateFlags& own_flags_;
  federation::FederationConfig config_;
};

constexpr std::size_t most_listed = 12;  // hospitals that get lines of their own at the end

void print_simulation(const StoredResult& result) {
  const auto& record = result.record;
  const auto& budgets = result.budgets;
  const std::string forward_lines = forward_text(record, result.forward);
  const bool large = record.hospitals.size() > most_listed;
  std::string tables = large ? large_summary(record)
                             : loss_table(record) + '\n' + rounds_or_where(record, budgets) + '\n' +
                                   summary_table(budgets);
  if (result.evaluation && result.evaluation->settings.counts_patients()) tables.clear();
  std::cout
      << '\n'
      << tables << privacy::claim_line(result.unit) << caveat_lines(budgets)
      << (forward_lines.empty() ? "" : "\n") << forward_lines
      << fmt::format(
             "\n{}{} rounds in {:.1f} s, backend {}; {:.1f} MB to the blind server, {:.1f} MB back"
             "\nadapter: {}\nrun:     {}\n",
             end_summary(result), record.rounds, record.seconds, record.oracle,
             static_cast<double>(record.bytes_up) / 1e6,
             static_cast<double>(record.bytes_down) / 1e6, record.adapter, result.folder.string());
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

Status run_simulate(const SimulateFlags& flags) {
  if (flags.run.config.empty() == flags.run.resume.empty()) {
    throw CLI::ValidationError("simulate", "takes a config, or --resume RUN");
  }
  HIPPOCRYPT_TRY_VOID(register_python_strategies());
  HIPPOCRYPT_TRY(const Config config, config_of(flags.run));
  SimulateTerminal terminal{flags};
  RunOptions options = terminal.options();
  options.from_adapter = flags.from_adapter;
  HIPPOCRYPT_TRY(const Run run, hippocrypt::simulate(config, options));
  terminal.finish();
  HIPPOCRYPT_TRY(const StoredResult result, read_result(run.folder()));
  std::optional<compare::AloneComparison> alone;
  if (flags.compare_alone) {
    HIPPOCRYPT_TRY(alone, compare::compare_with_alone(terminal.config(), run.folder(), options,
                                                      terminal.progress()));
  }
  if (flags.run.json) {
    auto document = result_json(result);
    if (alone) document["compared"] = compare::alone_json(*alone);
    print_result(document);
  } else if (!flags.run.verbose) {
    const bool is_practice = terminal.config().task.is_declared() &&
                             terminal.config().privacy.ledger == federation::LedgerPlace::run;
    if (alone) std::cout << compare::alone_text(*alone) << '\n';
    std::cout << brief_summary(result, {}, is_practice);
  } else {
    print_simulation(result);
    if (alone) std::cout << '\n' << compare::alone_text(*alone);
    std::cout << verdict_lines(result);
  }
  return {};
}

}  // namespace

Status simulate_config(const RunFlags& flags) { return run_simulate({flags, {}}); }

void add_simulate(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("simulate", "Run a whole federation of hospitals in this process");
  auto& flags = set_work<SimulateFlags>(command, run_simulate, exit_code);
  command.add_option("config", flags.run.config,
                     "TOML file of the federation, or a shipped example such as three_hospitals");
  add_repeatable(
      command, "--set", flags.run.overrides,
      "Override a setting of the file, such as run.rounds=3 or hospital.st-anna.budget=4; "
      "repeatable");
  add_oracle(command, flags.run.oracle);
  add_engine(command, flags.run.overrides);
  add_defaulted(command, "--runs", flags.run.runs, "Folder in which run folders are created");
  auto* const alone = command.add_flag("--compare-alone", flags.compare_alone,
                                       "Also train each hospital alone, with and without noise, "
                                       "and compare the adapters on held-out notes");
  auto* const resume = command.add_option(
      "--resume", flags.run.resume, "Resume this stopped run (name or folder); takes no config");
  command
      .add_option("--from-adapter", flags.from_adapter,
                  "Start a new run from the adapter of an earlier one: a run's name, or an "
                  "adapter's folder")
      ->excludes(alone)
      ->excludes(resume);
  add_metrics_port(command, flags.run.metrics_port);
  add_run_flags(command, flags.run);
  const auto list = [] {
    std::cout << strategy_list();
    throw CLI::Success{};
  };
  command
      .add_flag_callback("--list-strategies", list,
                         "List the values of aggregation.strategy and exit")
      ->trigger_on_parse();
  command.footer("Example:\n  hippocrypt simulate fine_tune --set run.seed=2");
}

}  // namespace hippocrypt::cli
