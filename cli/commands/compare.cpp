// hippocrypt compare: a controlled experiment on a simulated federation.

#include <algorithm>
#include <iostream>
#include <sstream>

#include "app/compare/findings.hpp"
#include "base/file.hpp"
#include "base/file_lock.hpp"
#include "cli/commands/commands.hpp"
#include "cli/python/python_strategies.hpp"
#include "cli/support/interrupt_token.hpp"
#include "cli/support/output.hpp"
#include "cli/support/round_console.hpp"

namespace hippocrypt::cli {
namespace {

struct CompareFlags {
  std::string file, out;
  std::vector<std::string> overrides, measures, arms;
  std::vector<double> epsilons;
  std::uint32_t seeds = 0;  ///< 0: the file's
  bool json = false;
};

Result<compare::Comparison> comparison_of(const CompareFlags& flags) {
  HIPPOCRYPT_TRY(auto comparison, compare::read_comparison(flags.file));
  for (const std::string& text : flags.overrides) comparison.common.set.push_back(text);
  if (!flags.overrides.empty()) comparison.common.place.clear();
  if (!flags.arms.empty()) {
    HIPPOCRYPT_TRY(comparison.sections, compare::parse_arms(flags.arms));
  }
  if (flags.seeds > 0) comparison.seeds = flags.seeds;
  if (!flags.measures.empty()) {
    HIPPOCRYPT_TRY(comparison.measures, compare::measures_named(flags.measures));
    comparison.has_default_measures = false;
  }
  auto& epsilons = comparison.epsilons;
  if (!flags.epsilons.empty()) epsilons = flags.epsilons;
  if (!std::all_of(epsilons.begin(), epsilons.end(), [](double e) { return e > 0; })) {
    return Error{Errc::invalid_config, "--epsilon takes numbers above 0, such as 1,4,inf"};
  }
  // With the largest first, each difference is what more privacy costs.
  std::sort(epsilons.rbegin(), epsilons.rend());
  epsilons.erase(std::unique(epsilons.begin(), epsilons.end()), epsilons.end());
  return comparison;
}

Status run_compare(const CompareFlags& flags) {
  HIPPOCRYPT_TRY_VOID(register_python_strategies());
  HIPPOCRYPT_TRY(auto comparison, comparison_of(flags));
  HIPPOCRYPT_TRY(const auto arms, compare::make_arms(comparison));
  HIPPOCRYPT_TRY_VOID(fit_measures_to_task(arms.base, comparison));
  std::filesystem::path folder = flags.out;
  if (folder.empty()) folder = "comparisons" / std::filesystem::path{flags.file}.stem();
  HIPPOCRYPT_TRY_VOID(create_private_folder(folder));
  const auto lock = FileLock::try_take(folder / "lock");
  if (!lock && lock.error().code != Errc::unavailable) return lock.error();
  if (!lock) {
    return Error{Errc::unavailable, "another comparison is running in " + folder.string() +
                                        "; wait for it, or choose another folder with --output"};
  }
  Progress progress{std::cerr, {progress_style_of_stderr(), terminal_columns()}};
  RoundConsole console{progress};
  const InterruptToken interrupt;
  RunOptions options;
  options.on_event = [&console](const Event& event) { console.hear(event); };
  options.stop = interrupt.token();
  HIPPOCRYPT_TRY(const auto results,
                 compare::run_comparison(comparison, arms, folder, progress, options));
  const compare::Findings findings{comparison, arms, results};
  std::ostringstream json;
  print_json(json, findings_json(findings));
  const auto page = folder / "comparison.html";
  HIPPOCRYPT_TRY_VOID(write_file_atomically(folder / "comparison.json", as_bytes(json.str())));
  HIPPOCRYPT_TRY_VOID(write_file_atomically(page, as_bytes(findings_page(findings))));
  const auto table = folder / "runs.csv";
  HIPPOCRYPT_TRY_VOID(write_file_atomically(table, as_bytes(findings_csv(findings))));
  HIPPOCRYPT_TRY_VOID(write_file_atomically(folder / "curves.csv", as_bytes(curves_csv(findings))));
  HIPPOCRYPT_TRY(const auto plots, write_findings_plots(findings, folder));
  std::string files = "\npage: " + page.string() + "\nruns: " + table.string() + '\n';
  for (const std::string& plot : plots)
    files += "plot: " + (folder / plot).string() + ".svg and .png\n";
  print_either(flags.json, findings_json(findings), findings_text(findings) + files);
  return {};
}

}  // namespace

void add_compare(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("compare", "Simulate with different settings and test which does better");
  auto& flags = set_work<CompareFlags>(command, run_compare, exit_code);
  add_required(command, "config", flags.file,
               "TOML file of a comparison, or of a federation with [[arm]] sections or --epsilon");
  add_repeatable(command, "--epsilon", flags.epsilons,
                 "Privacy budgets at which every arm (variant of the settings) runs, such as "
                 "1,4,inf; inf means no noise")
      ->delimiter(',');
  command
      .add_option("--seeds", flags.seeds,
                  "Number of runs of each arm; 1 gives no test; default: the file's, or 5")
      ->check(CLI::Range(compare::fewest_seeds, compare::most_seeds));
  add_repeatable(
      command, "--measures", flags.measures,
      "What to compare, out of loss,f1,exact,rouge,content,accuracy,epsilon,bytes,seconds; "
      "default: the file's, or loss,epsilon,seconds and the task's score")
      ->delimiter(',');
  add_repeatable(
      command, "--arm", flags.arms,
      "An arm in place of the file's, such as '{name = \"rank 32\", set = {adapter.rank = "
      "32}}'; repeatable")
      ->type_name("TABLE");
  add_repeatable(command, "--set", flags.overrides,
                 "Override a setting of the federation, such as run.rounds=3; repeatable");
  command.add_option("-o,--output,--out", flags.out,
                     "Folder for runs and results; default: comparisons/NAME");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Use it on synthetic or public notes only. After a stop, the same command resumes.\n"
      "Examples:\n"
      "  hippocrypt compare configs/compare/adapter.toml\n"
      "  hippocrypt compare configs/compare/base.toml --epsilon 1,2,4,8,16,inf");
}

}  // namespace hippocrypt::cli
