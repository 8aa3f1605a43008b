// hippocrypt budget: what every hospital's ledger says about a run, what would still fit, and what
// a plan would cost.

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <iostream>
#include <optional>
#include <thread>

#include "app/common/text_wrap.hpp"
#include "app/records/plot/cairo_plot.hpp"
#include "app/records/plot/terminal_plot.hpp"
#include "app/records/report/reported_view.hpp"
#include "app/records/runs/budget_curves.hpp"
#include "app/records/runs/budget_tables.hpp"
#include "app/records/runs/forward_accounts.hpp"
#include "app/records/runs/round_attendance.hpp"
#include "app/records/runs/run_budgets.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/records/runs/run_summary.hpp"
#include "app/settings/run_lookup.hpp"
#include "cli/commands/budget.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/flags.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "federation/adapter/statement_json.hpp"
#include "federation/client/state/ledger_statement.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::cli {
namespace {

struct BudgetFlags {
  std::optional<std::string> run;
  bool json = false, statement = false, watch = false, plan = false, ascii = false,
       accounts = false, verbose = false;
  std::string png, svg;
  std::size_t columns = 0;
  WhatIf what_if;
  PlanQuestion question;

  bool is_whole() const { return verbose || watch || ascii || columns > 0; }
  bool needs_plot() const {
    return watch || !png.empty() || !svg.empty() || !(statement || what_if.asks());
  }
};

/// What a run's ledgers say now.
struct RunView {
  federation::RunRecord record;
  std::vector<HospitalBudget> budgets;
  std::vector<HospitalForward> forward;
  EpsilonPlot plot = {};
  privacy::Statement model = {};
};

Result<RunView> read_view(const std::filesystem::path& folder, const BudgetFlags& flags) {
  HIPPOCRYPT_TRY(auto record, federation::load_run_record(folder));
  // What-ifs and what is left concern today, but a statement to sign must not change afterwards.
  const bool is_of_today = !flags.statement || flags.what_if.asks();
  HIPPOCRYPT_TRY(
      auto budgets,
      read_budgets(folder, record, is_of_today ? AccountTime::today : AccountTime::end_of_run));
  HIPPOCRYPT_TRY(auto forward, read_forward_accounts(folder, record));
  RunView view{std::move(record), std::move(budgets), std::move(forward)};
  if (flags.needs_plot()) {
    HIPPOCRYPT_TRY(const auto cohorts, with_other_cohorts(view.record, view.budgets));
    view.plot = budget_plot(view.record, cohorts);
  }
  return view;
}

std::string plot_text(const RunView& view, const BudgetFlags& flags) {
  TerminalPlotOptions options;
  options.columns = flags.columns > 0 ? flags.columns : terminal_columns();
  options.unicode = !flags.ascii && is_locale_unicode();
  if (flags.is_whole()) return terminal_plot(view.plot, options);
  options.rows = 11;
  options.is_brief = true;
  return terminal_plot(with_few_curves(view.plot), options);
}

bool has_rounds(const RunView& view) {
  return std::any_of(view.budgets.begin(), view.budgets.end(),
                     [](const HospitalBudget& budget) { return !budget.report.rows.empty(); });
}

std::string explained_round_table(const RunView& view) {
  return round_table(view.budgets) +
         wrap_text("q is the sampling rate of DP-SGD, and sigma its noise multiplier.");
}

std::string view_text(const RunView& view, const BudgetFlags& flags) {
  std::string text = has_rounds(view) ? plot_text(view, flags) + '\n' : "";
  text += accounts_summary(view.record.run, view.budgets, flags.is_whole());
  if (has_rounds(view) && flags.is_whole()) text += '\n' + explained_round_table(view);
  const std::string forward_lines = forward_text(view.record, view.forward);
  if (!forward_lines.empty()) text += '\n' + forward_lines;
  return text;
}

/// States the model's guarantee, and says where the rest is.
std::string closing_lines(const RunView& view, const BudgetFlags& flags) {
  const std::string practice = flags.is_whole() ? "" : practice_lines(view.model, view.record);
  std::string text = '\n' + (practice.empty() ? headline_lines(view.model) : practice);
  const auto is_below_model = [&view](const HospitalBudget& one) {
    return one.report.spent.epsilon < view.model.epsilon.value_or(0) - 0.01;
  };
  if (has_rounds(view) && std::ranges::all_of(view.budgets, is_below_model))
    text += wrap_text(privacy::above_spending_sentence(view.model));
  return text + (flags.is_whole() || !has_rounds(view) ? "" : "--verbose lists every round. ") +
         "--statement explains the guarantee and its assumptions.\n";
}

Status write_pictures(const RunView& view, const BudgetFlags& flags) {
  constexpr std::size_t most_in_legend = 7;
  const EpsilonPlot plot =
      view.plot.curves.size() > most_in_legend ? with_few_curves(view.plot) : view.plot;
  if (!flags.png.empty()) HIPPOCRYPT_TRY_VOID(write_png(epsilon_chart(plot), flags.png));
  if (!flags.svg.empty()) HIPPOCRYPT_TRY_VOID(write_svg(epsilon_chart(plot), flags.svg));
  return {};
}

/// What is to be seen now, and whether there will be more.
struct Glance {
  std::string text;
  federation::RunStatus status;
};

/// Redraws whenever something is new, until the run has ended.
Status watch(const std::function<Result<Glance>()>& look) {
  const bool is_terminal = ::isatty(STDOUT_FILENO) != 0;
  std::string drawn;
  for (;;) {
    const Result<Glance> now = look();
    // A ledger may be held for a moment by the training that writes to it.
    if (!now.has_value() && now.error().code != Errc::unavailable) return now.error();
    if (now.has_value()) {
      if (now->text != drawn) {
        std::cout << (is_terminal     ? "\x1b[H\x1b[2J"
                      : drawn.empty() ? ""
                                      : "\n")
                  << now->text << std::flush;
        drawn = now->text;
      }
      if (now->status != federation::RunStatus::running) {
        std::cout << "the run has ended: " << to_string(now->status) << '\n';
        return {};
      }
    }
    std::this_thread::sleep_for(std::chrono::seconds{1});
  }
}

/// The ledgers of the run, as far as they are here.
Status watch_ledgers(const std::filesystem::path& folder, const BudgetFlags& flags) {
  return watch([&]() -> Result<Glance> {
    HIPPOCRYPT_TRY(const auto view, read_view(folder, flags));
    HIPPOCRYPT_TRY_VOID(write_pictures(view, flags));
    return Glance{view_text(view, flags), view.record.status};
  });
}

std::string by_settings_text(const RunView& view, const BudgetFlags& flags) {
  return plot_text(view, flags) + '\n' + summary_table(view.budgets, flags.is_whole()) +
         wrap_text(by_settings_remark) + '\n' +
         (flags.is_whole() ? explained_round_table(view) + '\n' : "");
}

/// An aggregator knows what the public settings cost, and what its hospitals have reported.
Status show_reported(const std::filesystem::path& folder, const BudgetFlags& flags) {
  if (flags.what_if.asks()) {
    return Error{Errc::invalid_config,
                 "the ledgers of this run are with its hospitals, so only they can answer "
                 "what-ifs; leave these flags out to see what the hospitals have reported"};
  }
  HIPPOCRYPT_TRY(const auto reported, read_reported(folder));
  RunView view{reported.record, {}, {}};
  HIPPOCRYPT_TRY(view.budgets, budget_by_settings(view.record, folder));
  view.plot = budget_plot(view.record, view.budgets);
  view.model = statement_of_run(view.record, folder);
  HIPPOCRYPT_TRY_VOID(write_pictures(view, flags));
  const std::string planned = has_rounds(view) ? by_settings_text(view, flags) : "";
  const auto look = [&folder]() -> Result<Glance> {
    HIPPOCRYPT_TRY(const auto now, read_reported(folder));
    return Glance{reported_text(now, true), now.record.status};
  };
  if (flags.watch) return watch(look);
  auto document = reported_json(reported);
  document["privacy"] = federation::headline_json(view.model);
  document["by_settings"] = {{"hospitals", to_json(view.record, view.budgets)["hospitals"]},
                             {"remark", by_settings_remark}};
  document["curves"] = curves_json(view.plot);
  HIPPOCRYPT_TRY(const auto metrics, read_run_metrics(folder));
  document["attendance"] = rounds_json(view.record, {}, metrics);
  print_either(flags.json, document,
               planned + reported_text(reported, flags.verbose) + closing_lines(view, flags));
  return {};
}

Status show_view(const std::filesystem::path& folder, const RunView& view,
                 const BudgetFlags& flags) {
  HIPPOCRYPT_TRY(const auto answers, answer(flags.what_if, view.record, view.budgets));
  const bool asks = flags.what_if.asks();
  HIPPOCRYPT_TRY_VOID(write_pictures(view, flags));
  if (flags.json) {
    auto document = flags.statement ? statement_json(view.model, view.record, view.budgets)
                                    : to_json(view.record, view.budgets);
    document["privacy"] = federation::headline_json(view.model);
    if (!flags.statement) {
      document["dp_forward"] = forward_json(view.forward);
      HIPPOCRYPT_TRY(const auto metrics, read_run_metrics(folder));
      document["attendance"] = rounds_json(view.record, view.budgets, metrics);
    }
    if (!flags.statement && !asks) document["curves"] = curves_json(with_few_curves(view.plot));
    if (asks) document["what_if"] = answers.json;
    print_result(document);
    return {};
  }
  if (flags.statement) {
    std::cout << statement_text(view.model, view.record, view.budgets);
  } else if (!asks) {
    std::cout << view_text(view, flags) << closing_lines(view, flags);
  }
  std::cout << answers.text;
  return {};
}

Status show_budget(const BudgetFlags& flags) {
  if (flags.plan) {
    if (flags.run.has_value()) {
      return Error{Errc::invalid_config, "--plan takes no run; leave '" + *flags.run + "' out"};
    }
    PlanQuestion question = flags.question;
    question.target_epsilon = flags.what_if.target_epsilon;
    return show_plan(question, flags.json);
  }
  if (flags.accounts) return show_accounts(flags.json, flags.verbose);
  if (!flags.run.has_value()) {
    return Error{Errc::invalid_config, "name a run or give --plan; see hippocrypt budget --help"};
  }
  HIPPOCRYPT_TRY(const auto folder, find_run(*flags.run));
  HIPPOCRYPT_TRY(const auto record, federation::load_run_record(folder));
  const bool only_states =
      flags.statement && flags.png.empty() && flags.svg.empty() && !flags.what_if.asks();
  if (has_no_ledgers(record) && !only_states) return show_reported(folder, flags);
  if (flags.watch) return watch_ledgers(folder, flags);
  RunView view{record, {}, {}};
  if (!has_no_ledgers(record)) {
    HIPPOCRYPT_TRY(view, read_view(folder, flags));
  }
  if (flags.statement) {
    HIPPOCRYPT_TRY(const auto history, federation::history_of_run(record, folder));
    view.model = state_model(history);
  } else {
    view.model = statement_of_run(record, folder);
  }
  return show_view(folder, view, flags);
}

void add_flags(CLI::App& command, BudgetFlags& flags) {
  command.add_option("run", flags.run, "Name or folder of the run");
  auto* json = command.add_flag("--json", flags.json, "Print the result as JSON");
  add_verbose(command, flags.verbose,
              "Also list the rounds of every hospital, with both accountants");
  auto* plan = command.add_flag("--plan", flags.plan,
                                "Compute epsilon without a run, from --steps, --sampling-rate, "
                                "--noise-multiplier and --delta");
  command
      .add_flag("--accounts", flags.accounts,
                "List the privacy accounts on this machine, with each cohort's limit and runs")
      ->excludes(plan);
  command.add_option("--png", flags.png, "Write a plot of epsilon by round to this PNG file")
      ->excludes(plan);
  command.add_option("--svg", flags.svg, "Write a plot of epsilon by round to this SVG file")
      ->excludes(plan);
  command
      .add_option("--width", flags.columns,
                  "Width of the terminal plot in columns; default: the terminal's")
      ->check(CLI::Range(40, 1000));
  command.add_flag("--ascii", flags.ascii, "Draw the terminal plot with ASCII characters only");
  command.add_option("--target-epsilon", flags.what_if.target_epsilon,
                     "Show how many more rounds (with --plan: steps) stay within this epsilon");
  command
      .add_option("--sigma-for-rounds", flags.what_if.sigma_for_rounds,
                  "Show the noise multiplier at which this many more rounds fit the budget")
      ->excludes(plan);
  auto* statement = command
                        .add_flag("--statement", flags.statement,
                                  "Print the privacy guarantee and its assumptions in full")
                        ->excludes(plan);
  command.add_flag("--watch", flags.watch, "Update the display while the run is in progress")
      ->excludes(plan)
      ->excludes(json)
      ->excludes(statement);
  command
      .add_option("--sampling-rate", flags.question.sampling_rate,
                  "Poisson sampling rate (q) of a batch, for --plan")
      ->needs(plan);
  command
      .add_option("--noise-multiplier", flags.question.noise_multiplier,
                  "Noise multiplier (sigma) of DP-SGD, for --plan")
      ->needs(plan);
  command.add_option("--steps", flags.question.steps, "Number of DP-SGD steps, for --plan")
      ->needs(plan);
  command
      .add_option("--delta", flags.question.delta,
                  "Delta at which epsilon is stated, for --plan; default: 1e-5")
      ->needs(plan);
}

}  // namespace

void add_budget(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("budget", "Show the epsilon that a run has spent, by hospital and round");
  auto& flags = set_work<BudgetFlags>(command, show_budget, exit_code);
  add_flags(command, flags);
  command.footer(
      "For an aggregator's run, this shows what the public settings cost,\n"
      "and what hospitals chose to report.\n"
      "Examples:\n"
      "  hippocrypt budget three_hospitals --png epsilon.png\n"
      "  hippocrypt budget three_hospitals --target-epsilon 5 --sigma-for-rounds 100\n"
      "  hippocrypt budget three_hospitals --statement\n"
      "  hippocrypt budget --accounts\n"
      "  hippocrypt budget --plan --sampling-rate 0.02 --noise-multiplier 0.7 --steps 1000");
}

}  // namespace hippocrypt::cli
