#include "app/planning/example_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>

#include "base/placeholders.hpp"
#include "base/trim.hpp"
#include "notes/note_file.hpp"
#include "notes/report_warnings.hpp"
#include "notes/windows.hpp"
#include "task/answers/rouge.hpp"
#include "task/config/asked_labels.hpp"
#include "task/config/prompt_examples.hpp"
#include "task/config/public_text.hpp"
#include "task/example.hpp"

namespace hippocrypt::app {
namespace {

/// So many words in a row are rarely equal by chance. A whole input counts from fewer words on.
constexpr std::size_t copied_words = 10, least_copied_input_words = 5;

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

/// Returns the shortest run from `first` on that is as long as copied_words, or none.
std::span<const std::string> passage_at(const task::RougeWords& words,
                                        std::span<const double> lengths, std::size_t first) {
  double length = 0;
  for (std::size_t last = first; last < words.size(); ++last) {
    length += lengths[last];
    if (length >= copied_words) return std::span{words}.subspan(first, last + 1 - first);
  }
  return {};
}

bool has_word_run(const task::RougeWords& text, const task::RougeWords& run) {
  return !run.empty() &&
         std::search(text.begin(), text.end(), run.begin(), run.end()) != text.end();
}

/// Holds the words of one example, so that case, punctuation and line breaks do not hide a copy.
class ExampleWords {
 public:
  ExampleWords(const std::string& input, const std::string& answer)
      : input_{task::rouge_words(input)}, answer_{task::rouge_words(answer)} {
    for (const task::RougeWords* words : {&input_, &answer_}) {
      const std::vector<double> lengths = task::lengths_in_words(*words);
      for (std::size_t at = 0; at < words->size(); ++at) {
        const auto passage = passage_at(*words, lengths, at);
        if (!passage.empty()) passages_.emplace(passage.begin(), passage.end());
      }
    }
  }

  bool is_copied_from(const task::RougeWords& note) const {
    if (note == input_) return true;
    if (input_.size() >= least_copied_input_words && has_word_run(note, input_)) return true;
    const std::vector<double> lengths = task::lengths_in_words(note);
    for (std::size_t at = 0; at + copied_words <= note.size(); ++at) {
      if (passages_.contains(passage_at(note, lengths, at))) return true;
    }
    return false;
  }

  bool has(const task::RougeWords& words) const {
    return has_word_run(input_, words) || has_word_run(answer_, words);
  }

 private:
  struct WordOrder {
    using is_transparent = void;
    bool operator()(std::span<const std::string> a, std::span<const std::string> b) const {
      return std::ranges::lexicographical_compare(a, b);
    }
  };

  task::RougeWords input_, answer_;
  std::set<task::RougeWords, WordOrder> passages_;
};

/// Returns nothing for an ID that cannot be told from an age, a dose, a year or an abbreviation.
task::RougeWords words_of_distinct_id(const std::string& id) {
  const bool is_number = std::ranges::all_of(id, [](char c) { return is_digit(c); });
  return id.size() >= (is_number ? 5U : 4U) ? task::rouge_words(id) : task::RougeWords{};
}

Status compare_examples_with(NotesSource source, std::span<const ExampleWords> examples,
                             const task::TaskConfig& task) {
  // Notes that the run leaves out are patients' notes too.
  source.fields.where.clear();
  source.fields.heldout.clear();
  source.fields.asked.reads_inputs = false;
  source.fields.split = "none";
  HIPPOCRYPT_TRY(const notes::NoteFile file, notes::read_notes(source.path, source.fields));
  for (const notes::Note& note : file.notes) {
    const task::RougeWords whole = task::rouge_words(whole_text(note));
    const task::RougeWords document = task::rouge_words(task::document_of(note, task));
    const task::RougeWords id =
        words_of_distinct_id(file.report.has_patients ? note.patient_id : "");
    for (std::size_t i = 0; i < examples.size(); ++i) {
      if (examples[i].is_copied_from(whole) || examples[i].is_copied_from(document)) {
        return not_invented(fmt::format("example {} repeats a passage of a note in {}{}", i + 1,
                                        source.path,
                                        note.line > 0 ? fmt::format(" (line {})", note.line) : ""));
      }
      if (examples[i].has(id))
        return not_invented(
            fmt::format("example {} has the ID of a patient in {}", i + 1, source.path));
    }
  }
  return {};
}

}  // namespace

Result<std::vector<Notice>> read_example_file(const std::string& path,
                                              const notes::ReadOptions& of_notes,
                                              task::TaskConfig& task) {
  using notes::ReadOptions;
  ReadOptions reading{.empty_annotations = "keep",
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

Status check_own_examples(const task::TaskConfig& task, const std::vector<NotesSource>& own) {
  if (const std::string fault = example_fault(task); !fault.empty())
    return Error{Errc::invalid_config, fault};
  if (const auto [key, cause] = marked_public_text(task); key != nullptr)
    return not_invented(cause);
  std::vector<ExampleWords> examples;
  for (std::size_t i = 0; i < task.example_inputs.size(); ++i) {
    examples.emplace_back(task.example_inputs[i], task.example_answers[i]);
  }
  for (const NotesSource& source : own)
    HIPPOCRYPT_TRY_VOID(compare_examples_with(source, examples, task));
  return {};
}

}  // namespace hippocrypt::app
