// hippocrypt eval TASK: how well a model does its task.

#include <iostream>
#include <memory>
#include <sstream>

#include "app/inference/scoring/evaluation.hpp"
#include "app/inference/session/trained_columns.hpp"
#include "app/inference/writers/table_format.hpp"
#include "base/file.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/open_session.hpp"
#include "cli/commands/task_commands.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/notices.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli {
namespace {

struct TaskEvalFlags {
  EvaluationOptions options;
  bool json = false;
};

Status evaluate_task(const TaskEvalFlags& flags) {
  const std::atomic<bool>& stop = install_interrupt_handler();
  if (!flags.options.errors.empty())
    HIPPOCRYPT_TRY_VOID(table_format(flags.options.errors_format, flags.options.errors));
  EvaluationOptions options = flags.options;
  app::read_for_base_model(options.model, options.request.flags, options.reading);
  HIPPOCRYPT_TRY(EvaluationPlan plan, plan_evaluation(options));
  print_notices(plan.scored.warnings);
  Progress progress{std::cerr, briefly_unless(flags.options.verbose, Progress::for_stderr())};
  const auto open = [&progress](const ModelOptions& model) {
    return open_session(model, progress, ModelUse::task);
  };
  options.model = reporting_to(progress, options.model);
  HIPPOCRYPT_TRY(const Evaluation result, app::evaluate(options, plan, open, progress, stop));
  std::string errors = errors_text(result.examples);
  if (!errors.empty() && options.errors.empty())
    errors += "--errors FILE lists every error in its passage\n";
  print_either(flags.json, result.json, result.text + (errors.empty() ? "" : '\n' + errors));
  // A report shows what the adapter writes with its own decoding.
  const bool has_own_decoding =
      options.request.decoding.empty() && options.request.schema_file.empty();
  if (plan.results_file.empty() || !has_own_decoding) return {};
  // The stored answers would otherwise lose those from before training.
  const bool lacks_before = options.skips_base && !result.examples.answers.empty();
  if (options.model.adapter.empty() && !lacks_before)
    HIPPOCRYPT_TRY_VOID(save_examples(plan.results_file.parent_path(), result.examples));
  // The stored scores are those of the run's own model.
  if (!options.model.assertion.empty() || !options.model.links.empty() ||
      !options.model.terms.empty() || !options.model.skipped_terms.empty())
    return {};
  if (options.model.adapter.empty() && !options.skips_base)
    HIPPOCRYPT_TRY_VOID(save_missing_verdict(plan.results_file.parent_path(), result));
  std::ostringstream stored;
  print_json(stored, result.json);
  return write_file_atomically(plan.results_file, as_bytes(stored.str()), Readers::owner);
}

}  // namespace

EvaluationOptions& add_task_eval_flags(CLI::App& command, int& exit_code) {
  const auto flags = std::make_shared<TaskEvalFlags>();
  EvaluationOptions& options = flags->options;
  add_model_flags(command, options.model);
  CLI::Option* run = command.get_option("--run")->description(
      "Run whose adapters are scored; without --data on its held-out notes, and `report` then "
      "shows the result");
  run->remove_excludes(command.get_option("--adapter"));
  command.get_option("--adapter")->remove_excludes(run);
  command.add_option("--data", options.data,
                     "Notes with their answers. All are scored, or the held-out ones if the file "
                     "has a split; repeatable");
  command.add_option(
      "--versus", options.versus,
      "Another adapter to compare on the same notes, as DIR or NAME=DIR; repeatable");
  command.add_flag("--no-base", options.skips_base,
                   "Score only the adapters, not the base model or the start");
  command
      .add_option(
          "--predictions", options.predictions,
          "Table of predictions to score against --data, instead of a model; CSV or JSON Lines")
      ->type_name("FILE")
      ->excludes("--model", "--site", "--adapter", "--run", "--versus");
  add_defaulted(command, "--batch", options.request.batch,
                "Maximum number of windows per batch; an encoder takes one batch per thread")
      ->check(CLI::Range(std::size_t{1}, std::size_t{4096}));
  if (command.get_name() == task::extraction_type().name) {
    add_mention_flags(command, options.model);
    command.get_option("--assertion")->excludes("--predictions");
    command.get_option("--terms")->excludes("--predictions");
  }
  auto* const errors =
      command
          .add_option("--errors", options.errors,
                      "Write the model's errors to this table, the most frequent first; it quotes "
                      "the notes")
          ->type_name("FILE")
          ->excludes("--predictions");
  command
      .add_option("--format", options.errors_format,
                  "Format of --errors; default: by its name. label-studio and doccano write the "
                  "notes that have errors as tasks for annotators")
      ->check(CLI::IsMember({"csv", "tsv", "jsonl", "label-studio", "doccano"}))
      ->needs(errors);
  add_verbose(command, options.verbose, "Also print the scores by offsets and by threshold");
  command.add_flag("--json", flags->json, "Print the result as JSON");
  command.callback([flags, &exit_code] {
    const EvaluationOptions& given = flags->options;
    const bool has_subject =
        !(given.model.model + given.model.site + given.model.adapter + given.predictions).empty() ||
        (!given.model.terms.empty() && given.request.flags.type == task::extraction_type().name);
    if (given.model.run.empty() && (given.data.empty() || !has_subject)) {
      throw CLI::RequiredError(
          "--run, or --model with --data, or --adapter or --predictions with --data,");
    }
    exit_code = conclude(evaluate_task(*flags));
  });
  return options;
}

}  // namespace hippocrypt::cli
