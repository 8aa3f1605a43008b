#include "cli/commands/init_examples.hpp"

#include <fmt/format.h>

#include "app/planning/example_file.hpp"
#include "app/planning/public_text_check.hpp"
#include "app/settings/suggest.hpp"
#include "cli/commands/init_answers.hpp"
#include "cli/support/output.hpp"
#include "cli/support/terminal_user.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/prompt_examples.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::cli {
namespace {

/// A model with a shorter context has little room for examples, and is too small to follow them.
constexpr std::size_t least_context_for_examples = 1024;

Status offer_examples(app::StudyAnswers& flags, bool may_ask) {
  const auto shape = model::open_config(flags.model);
  if (!shape || (*shape)->is_encoder() || (*shape)->max_context < least_context_for_examples ||
      !type_of(flags.task).has_key("example_inputs") || task_of_start(flags).is_declared())
    return {};
  if (!may_ask || !has_terminal_user()) {
    print_notice(Notice::info(
        "no_examples",
        "a few invented examples in the prompt show a decoder its task, and cost no epsilon; "
        "give about three with --examples FILE, as a table with the columns input and answer"));
    return {};
  }
  HIPPOCRYPT_TRY(
      flags.example_file,
      ask({"--examples",
           "A few examples in the prompt show the model its task, and cost no epsilon.\n"
           "They become public, so they must be invented.\n"
           "Table with about three examples, in the columns input and answer (empty: none)"}));
  return {};
}

void warn_of_kinds_without_example(const task::TaskConfig& task) {
  std::vector<std::string> missing = task.kinds;
  for (const std::string& answer : task.example_answers) {
    for (const std::string& line : task::example_lines(answer))
      std::erase(missing, line.substr(0, line.find(task::example_fact_separator)));
  }
  if (missing.empty()) return;
  print_notice(Notice::warning("kind_without_example",
                               fmt::format("no example has a fact of the kind {}, so the model may "
                                           "never write one; show every kind at least once",
                                           word_list(missing, "or"))));
}

Status read_examples(app::StudyAnswers& flags, const std::vector<app::NotesSource>& own,
                     bool may_ask) {
  task::TaskConfig& task = flags.task;
  if (flags.setting("task.example_inputs").empty() &&
      flags.setting("task.example_answers").empty()) {
    if (flags.example_file.empty()) HIPPOCRYPT_TRY_VOID(offer_examples(flags, may_ask));
    if (flags.example_file.empty()) return {};
    HIPPOCRYPT_TRY(
        const auto warnings,
        app::read_example_file(flags.example_file,
                               own.empty() ? notes::ReadOptions{} : own.front().fields, task));
    print_notices(warnings);
  } else if (flags.example_file.empty()) {
    const task::TaskConfig given = flags.given_task("");
    task.example_inputs = given.example_inputs;
    task.example_answers = given.example_answers;
  } else {
    return Error{Errc::invalid_config,
                 "both --examples and --set give examples; leave one of them out"};
  }
  return app::check_examples_fit(task);
}

}  // namespace

Status settle_examples(app::StudyAnswers& flags, const std::vector<app::NotesSource>& own,
                       bool may_ask) {
  HIPPOCRYPT_TRY_VOID(read_examples(flags, own, may_ask));
  task::TaskConfig task = flags.task;
  const task::TaskConfig given = flags.given_task("");
  if (!flags.setting("task.instruction").empty()) task.instruction = given.instruction;
  if (!flags.setting("task.template").empty()) task.prompt_template = given.prompt_template;
  app::ComparedNotes compared{.home = flags.charged_home()};
  for (const app::NotesSource& source : own) compared.own.push_back({source});
  HIPPOCRYPT_TRY(const auto warnings, app::check_public_text(task, task_of_start(flags), compared));
  print_notices(warnings);
  if (!task.has_examples()) return {};
  warn_of_kinds_without_example(task);
  const std::size_t count = task.example_inputs.size();
  print_notice(Notice::info(
      "examples",
      fmt::format("the prompt has {} example{}, which every party and the adapter get{}", count,
                  count == 1 ? "" : "s",
                  own.empty() ? "; there are no notes here to compare with, so make sure that "
                                "nothing in them comes from a patient"
                              : "")));
  return {};
}

}  // namespace hippocrypt::cli
