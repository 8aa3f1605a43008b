// hippocrypt review: what leaves a review queue, and what returns to it from Label Studio.

#include <fmt/format.h>

#include "app/inference/writers/table_format.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/training/train_fold.hpp"
#include "base/file.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/task_commands.hpp"
#include "cli/support/output.hpp"
#include "clinical/review/review_files.hpp"
#include "clinical/review/review_tasks.hpp"

namespace hippocrypt::cli {
namespace {

struct ReviewFlags {
  std::string run, file, input, output, format = "csv";
  bool json = false, replaces = false, drops_texts = false;
};

/// Returns what to do next.
Result<std::string> write_review_output(const ReviewFlags& flags, ReviewQueue& queue) {
  const bool is_table = flags.format != "label-studio";
  if (const std::string named = format_in_name(flags.output);
      !named.empty() && named != (is_table ? "csv" : "json")) {
    return Error{Errc::invalid_config,
                 flags.output +
                     ": end the name of a table with .csv, and that of the tasks of "
                     "--format label-studio with .json"};
  }
  const auto write_table = flags.format == "history" ? decision_history : review_table;
  HIPPOCRYPT_TRY(const std::string text, is_table ? write_table(queue) : review_tasks(queue));
  HIPPOCRYPT_TRY_VOID(write_file_atomically(flags.output, as_bytes(text), Readers::owner));
  if (flags.format == "history") return std::string{};
  if (is_table)
    return fmt::format(
        "next: put {} and the registry in one folder, and give that to `init "
        "--internal --label-file`\n",
        flags.output);
  HIPPOCRYPT_TRY_VOID(write_file_atomically(flags.output + ".xml",
                                            as_bytes(review_interface(queue)), Readers::owner));
  return fmt::format(
      "next: create a project with the labeling interface in {0}.xml, and import {0}\n",
      flags.output);
}

Status run_review(const ReviewFlags& flags) {
  std::filesystem::path file = flags.file;
  if (file.empty()) {
    if (flags.run.empty()) throw CLI::RequiredError("--run or --review");
    HIPPOCRYPT_TRY(const auto run, find_run(flags.run));
    file = run / review_file_name;
  }
  HIPPOCRYPT_TRY(ReviewQueue queue, ReviewQueue::open(file));
  std::string text, next = "next: review them in `hippocrypt console`\n";
  if (!flags.input.empty()) {
    HIPPOCRYPT_TRY(const ImportedDecisions imported,
                   import_review_tasks(flags.input, queue, flags.replaces));
    for (const std::string& refusal : imported.refusals)
      print_notice(Notice::warning("decision_refused", refusal));
    text = fmt::format("{} decisions are stored, and {} are not\n", imported.stored,
                       imported.refusals.size());
  }
  HIPPOCRYPT_TRY(auto counts, queue.counts());
  counts["store"] = queue.file().string();
  if (flags.drops_texts) {
    HIPPOCRYPT_TRY(const std::size_t dropped, queue.drop_texts());
    counts["dropped_texts"] = dropped;
    text += fmt::format("the notes of {} decided cases are erased, and their decisions stay\n",
                        dropped);
  }
  if (counts["waiting"] == 0)
    next = "next: `classify` with the same target now gives their values\n";
  if (!flags.output.empty()) {
    HIPPOCRYPT_TRY(next, write_review_output(flags, queue));
  }
  text += fmt::format("{} cases are reviewed, and {} are waiting ({} as random checks)\n",
                      counts["reviewed"].dump(), counts["waiting"].dump(),
                      counts["waiting_checks"].dump());
  if (counts["changed"] > 0)
    text += fmt::format("{} of the waiting cases have had new text since they were decided\n",
                        counts["changed"].dump());
  text += fmt::format("they are kept in {}\n", queue.file().string());
  print_either(flags.json, counts, text + next);
  return {};
}

}  // namespace

void add_review_flags(CLI::App& command, ReviewOptions& options) {
  options.train_fold = app::train_fold;
  auto* const accuracy = command
                             .add_option("--accuracy", options.accuracy,
                                         "Accuracy that answers must have, such as 0.95 or "
                                         "0.95,t=0.9,side=none; less sure fields are left "
                                         "for review")
                             ->type_name("FRACTION");
  command
      .add_option("--recall", options.recall,
                  "Share of the cases with a label that must get it or be left for review")
      ->type_name("LABEL=FRACTION")
      ->excludes(accuracy);
  command
      .add_option("--review", options.file,
                  "File that holds the thresholds, the cases and the decisions; default: the run's "
                  "folder for the thresholds, and the ledger home for the rest")
      ->type_name("FILE");
  if (command.get_name() == task::classification_type().name) {
    accuracy->description(
        "Set the thresholds of `classify` on these notes, and show them for this "
        "accuracy");
    command.get_option("--recall")->description("The same for a label's recall");
    return;
  }
  add_defaulted(command, "--sampling-rate", options.sampling_rate,
                "Share of the cases that are reviewed at random, to check --accuracy or --recall")
      ->check(CLI::Range(0.0, 1.0));
}

void add_review(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "review", "Export the labels or the waiting cases of a review queue, or import decisions");
  auto& flags = set_work<ReviewFlags>(command, run_review, exit_code);
  auto* const annotations =
      command
          .add_option("annotations", flags.input,
                      "Label Studio's JSON export, whose decisions are stored")
          ->type_name("FILE");
  command
      .add_flag("--replace", flags.replaces,
                "Let the annotations replace decisions that were made elsewhere")
      ->needs(annotations);
  auto* const run =
      command.add_option("--run", flags.run, "Run whose queue is used: its name or its folder");
  command.add_option("--review", flags.file, "File of the queue, or a store in the ledger home")
      ->type_name("FILE")
      ->excludes(run);
  auto* const output = command.add_option("-o,--output,--out", flags.output, "File to write");
  add_choice(command, "--format", flags.format,
             "What --output gets: the reviewed labels, the waiting cases as tasks, or every "
             "decision with its reviewer and time",
             {"csv", "label-studio", "history"});
  command.get_option("--format")->needs(output);
  command.add_flag("--drop-texts", flags.drops_texts,
                   "Erase the stored notes of all decided cases, and keep the decisions");
  command.add_flag("--json", flags.json, "Print the numbers of cases as JSON");
  command.footer(
      "`classify --accuracy` fills the queue, and the console has a page for reviewing it.\n"
      "Examples:\n"
      "  hippocrypt review --run registry -o labels/reviews.csv\n"
      "  hippocrypt review --run registry --format label-studio -o tasks.json\n"
      "  hippocrypt review export.json --run registry");
}

}  // namespace hippocrypt::cli
