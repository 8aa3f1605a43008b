#include "app/drafting/example_file.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/placeholders.hpp"
#include "base/trim.hpp"
#include "task/config/asked_labels.hpp"
#include "task/config/prompt_examples.hpp"
#include "task/config/public_text.hpp"
#include "task/example.hpp"
#include "task/notes/note_file.hpp"
#include "task/notes/report_warnings.hpp"
#include "task/notes/windows.hpp"

namespace hippocrypt::app {
namespace {

Error not_invented(const std::string& cause) {
  return {Errc::invalid_config, cause + "; examples become public, so write invented ones"};
}

std::string example_answer_of(const notes::Note& note, const task::TaskConfig& task) {
  // Facts of all kinds are kept, so that a misspelt kind is refused and not left out.
  const auto known = task::facts_of(note, {});
  if (known && !task.kinds.empty()) return notes::print_fact_lines(known->facts);
  if (task.labels.empty() || note.known().labels.empty()) return task::completion_of(note);
  return fmt::format("{}", fmt::join(note.known().labels, "\n"));
}

/// In a prompt with examples, a record's own system message stands before its input.
std::string example_input_of(const notes::Note& note, const task::TaskConfig& task,
                             const notes::ReadOptions& reading) {
  std::string input{without_outer_spaces(task::document_of(note, task))};
  if (!reading.asked.reads_inputs || note.turns.empty() ||
      note.turns.front().role != notes::Role::system)
    return input;
  const std::string system{without_outer_spaces(note.turns.front().text)};
  return system.empty() || system == task.instruction ? input : system + "\n\n" + input;
}

}  // namespace

Result<std::vector<Notice>> read_example_file(const std::string& path,
                                              const notes::ReadOptions& of_notes,
                                              task::TaskConfig& task) {
  using notes::ReadOptions;
  ReadOptions reading{.encoding = of_notes.encoding,
                      .empty_annotations = "keep",
                      .kinds = of_notes.kinds,
                      .needs_patients = false,
                      .is_verbatim = true};
  for (const auto option :
       {&ReadOptions::text, &ReadOptions::answer, &ReadOptions::label, &ReadOptions::patient}) {
    const std::string& column = of_notes.*option;
    if (!column.empty() && notes::has_column(path, reading, column)) reading.*option = column;
  }
  read_for_task(task, reading);
  reading.pairs.has_second_rules = reading.asked.reads_inputs;
  const auto is_column = [&](const std::string& column) {
    return notes::has_column(path, reading, column);
  };
  if (std::ranges::none_of(columns_in_template(task.input), is_column)) reading.pairs.input.clear();
  HIPPOCRYPT_TRY(const notes::NoteFile file, notes::read_notes(path, reading));
  if (file.report.has_patients) return not_invented(path + " has a field with patient IDs");
  if (!file.report.origins.empty())
    return not_invented(path + " carries the mark of a model or of a privacy account");
  std::vector<Notice> warnings = notes::pair_notices(file.report, path);
  for (const notes::Note& note : file.notes) {
    if (without_outer_spaces(whole_text(note)).empty()) continue;
    const std::string answer = example_answer_of(note, task);
    task.example_inputs.emplace_back(notes::with_line_feeds(example_input_of(note, task, reading)));
    const auto is_spoken = [](const notes::Turn& turn) { return turn.role != notes::Role::system; };
    if (std::ranges::count_if(note.turns, is_spoken) > 2) {
      warnings.push_back(Notice::warning(
          "example_cut", fmt::format("example {} is a conversation, and loses all turns before its "
                                     "last question; put what the answer needs into that question",
                                     task.example_inputs.size())));
    }
    task.example_answers.emplace_back(notes::with_line_feeds(without_outer_spaces(answer)));
  }
  if (std::ranges::count(task.example_answers, "") < std::ssize(task.example_answers))
    return warnings;
  return Error{Errc::invalid_config,
               path + " has no answers; give it the columns input and answer"};
}

Status check_examples_fit(const task::TaskConfig& task) {
  if (const std::string fault = example_fault(task); !fault.empty())
    return Error{Errc::invalid_config, fault};
  if (const auto [key, cause] = marked_public_text(task); key != nullptr)
    return not_invented(cause);
  return {};
}

}  // namespace hippocrypt::app
