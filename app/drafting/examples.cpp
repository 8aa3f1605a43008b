// Puts the user's invented examples into the prompt.

#include <fmt/format.h>

#include <ranges>

#include "app/drafting/example_file.hpp"
#include "app/drafting/steps.hpp"
#include "app/planning/public_text_check.hpp"
#include "app/settings/suggest.hpp"
#include "base/text.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/answer_form.hpp"
#include "task/config/prompt_examples.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::app {
namespace {

/// A model with a shorter context has little room for examples, and is too small to follow them.
constexpr std::size_t least_context_for_examples = 1024;

Status offer_examples(DraftOptions& options, bool may_ask, const Dialogue& user) {
  const auto shape = model::open_config(options.model);
  if (!shape || (*shape)->is_encoder() || (*shape)->max_context < least_context_for_examples ||
      !type_of(options.task).has_key("example_inputs") || task_of_start(options).is_declared())
    return {};
  if (!may_ask || !user.has_person) {
    user.note(Notice::info(
        "no_examples",
        "a few invented examples in the prompt show a decoder its task, and cost no epsilon; "
        "give about three with --examples FILE, as a table with the columns input and answer"));
    return {};
  }
  HIPPOCRYPT_TRY(
      options.example_file,
      user.ask({"--examples",
                "A few examples in the prompt show the model its task, and cost no epsilon.\n"
                "They become public, so they must be invented.\n"
                "Table with about three examples, in the columns input and answer (empty: none)"}));
  return {};
}

void warn_of_kinds_without_example(const task::TaskConfig& task, const Dialogue& user) {
  std::vector<std::string> missing = task.kinds;
  for (const std::string& answer : task.example_answers) {
    for (const std::string& line : task::example_lines(answer))
      std::erase(missing, line.substr(0, line.find(task::example_fact_separator)));
  }
  if (missing.empty()) return;
  user.note(Notice::warning("kind_without_example",
                            fmt::format("no example has a fact of the kind {}, so the model may "
                                        "never write one; show every kind at least once",
                                        word_list(missing, "or"))));
}

/// Returns the only listed name that begins with these whole words, as "ladders, other" does with
/// "ladders". It is empty if there is none, or several.
std::string_view name_beginning_with(const task::AnswerField& field, std::string_view words) {
  const std::string key = task::label_key(words);
  std::vector<std::string_view> names;
  for (const task::AnswerValue& value : field.values) {
    const std::string name = task::label_key(value.name);
    if (name.starts_with(key) && !is_alnum(name[key.size()])) names.push_back(value.name);
  }
  return names.size() == 1 ? names.front() : std::string_view{};
}

/// People type examples, and leave out the rest of a long official name.
Status spell_examples_as_listed(task::TaskConfig& task) {
  const task::AnswerForm form{task};
  for (const auto& [place, answer] : std::views::enumerate(task.example_answers)) {
    const std::string typed = answer = form.as_listed(answer);
    const std::vector<task::AnswerPart> parts = form.split(typed);
    for (const std::size_t field : form.unlisted_fields(typed) | std::views::reverse) {
      const std::string_view value = parts[field].text;
      const std::string_view name = name_beginning_with(form.fields()[field], value);
      if (name.empty()) {
        return Error{Errc::invalid_config,
                     fmt::format("example {} has the value '{}', which the list of '{}' lacks; "
                                 "spell it as the list does",
                                 place + 1, shown(value), shown(form.fields()[field].name))};
      }
      answer.replace(static_cast<std::size_t>(value.data() - typed.data()), value.size(), name);
    }
  }
  return {};
}

Status read_examples(DraftOptions& options, const std::vector<NotesSource>& own, bool may_ask,
                     const Dialogue& user) {
  task::TaskConfig& task = options.task;
  if (options.setting("task.example_inputs").empty() &&
      options.setting("task.example_answers").empty()) {
    if (options.example_file.empty()) HIPPOCRYPT_TRY_VOID(offer_examples(options, may_ask, user));
    if (options.example_file.empty()) return {};
    HIPPOCRYPT_TRY(
        const auto warnings,
        read_example_file(options.example_file,
                          own.empty() ? notes::ReadOptions{} : own.front().fields, task));
    user.note_all(warnings);
    HIPPOCRYPT_TRY_VOID(spell_examples_as_listed(task));
  } else if (options.example_file.empty()) {
    const task::TaskConfig given = options.given_task("");
    task.example_inputs = given.example_inputs;
    task.example_answers = given.example_answers;
  } else {
    return Error{Errc::invalid_config,
                 "both --examples and --set give examples; leave one of them out"};
  }
  return check_examples_fit(task);
}

}  // namespace

Status settle_examples(DraftOptions& options, const std::vector<NotesSource>& own, bool may_ask,
                       const Dialogue& user) {
  HIPPOCRYPT_TRY_VOID(read_examples(options, own, may_ask, user));
  task::TaskConfig task = options.task;
  const task::TaskConfig given = options.given_task("");
  if (!options.setting("task.instruction").empty()) task.instruction = given.instruction;
  if (!options.setting("task.template").empty()) task.prompt_template = given.prompt_template;
  ComparedNotes compared{.home = options.charged_home(), .patterns = options.patterns};
  for (const NotesSource& source : own) compared.own.push_back({source});
  HIPPOCRYPT_TRY(const auto warnings, check_public_text(task, task_of_start(options), compared));
  user.note_all(warnings);
  if (!task.has_examples()) return {};
  warn_of_kinds_without_example(task, user);
  const std::size_t count = task.example_inputs.size();
  user.note(Notice::info(
      "examples",
      fmt::format("the prompt has {} example{}, which every party and the adapter get{}", count,
                  count == 1 ? "" : "s",
                  own.empty() ? "; there are no notes here to compare with, so make sure that "
                                "nothing in them comes from a patient"
                              : "")));
  return {};
}

}  // namespace hippocrypt::app
