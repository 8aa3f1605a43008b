// hippocrypt eval TASK: how well a model does its task.

#include <iostream>
#include <memory>
#include <sstream>

#include "base/file.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/open_session.hpp"
#include "cli/commands/task_commands.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/notices.hpp"
#include "cli/support/output.hpp"
#include "inference/scoring/evaluation.hpp"

namespace hippocrypt::cli {
namespace {

struct TaskEvalFlags {
  EvaluationOptions options;
  bool json = false;
};

Status evaluate_task(const TaskEvalFlags& flags) {
  const std::atomic<bool>& stop = install_interrupt_handler();
  HIPPOCRYPT_TRY(const EvaluationPlan plan, plan_evaluation(flags.options));
  print_notices(plan.scored.warnings);
  Progress progress{std::cerr, Progress::for_stderr()};
  const auto open = [&progress](const ModelOptions& model) {
    return open_session(model, progress, ModelUse::task);
  };
  EvaluationOptions options = flags.options;
  options.model = reporting_to(progress, options.model);
  HIPPOCRYPT_TRY(const Evaluation result, app::evaluate(options, plan, open, progress, stop));
  print_either(flags.json, result.json, result.text);
  if (plan.results_file.empty() || !options.model.assertion.empty()) return {};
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
  command.add_flag("--no-base", options.skips_base, "Score only the adapters, not the base model");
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
    add_assertion_flag(command, options.model.assertion);
    command.get_option("--assertion")->excludes("--predictions");
  }
  command.add_flag("--json", flags->json, "Print the result as JSON");
  command.callback([flags, &exit_code] {
    const EvaluationOptions& given = flags->options;
    const bool has_subject =
        !(given.model.model + given.model.site + given.model.adapter + given.predictions).empty();
    if (given.model.run.empty() && (given.data.empty() || !has_subject)) {
      throw CLI::RequiredError(
          "--run, or --model with --data, or --adapter or --predictions with --data,");
    }
    exit_code = conclude(evaluate_task(*flags));
  });
  return options;
}

}  // namespace hippocrypt::cli
