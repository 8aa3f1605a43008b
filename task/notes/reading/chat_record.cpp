#include "task/notes/reading/chat_record.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/chat_messages.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/pair_notices.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding system_fields{.key = "system_field",
                                .words = "notes that begin with the text of their system field",
                                .changes_reading = true};
constexpr Finding history_fields{.key = "history_field",
                                 .words = "notes that include their history field",
                                 .changes_reading = true};

/// What the model is given before the record's own prompt or messages.
struct ChatContext {
  std::string system;
  std::string background;     // a history that is a text
  std::vector<Turn> history;  // a history that is a conversation
};

/// Joins two texts with a blank line; a blank text adds nothing.
std::string join_paragraphs(std::string first, std::string_view second) {
  if (is_blank(second)) return first;
  if (is_blank(first)) return std::string{second};
  return first.append("\n\n").append(second);
}

bool is_empty_field(std::string_view value) {
  return is_blank(value) || value == "[]" || value == "{}";
}

Result<ChatContext> read_context(std::string system, const std::string& history,
                                 NoteSource& source) {
  ChatContext context;
  if (!is_empty_field(system)) {
    const auto parts = read_text_parts(system, source);
    context.system = std::move(system);
    if (parts && *parts) context.system = **parts;
    source.report.count(system_fields);
  }
  if (is_empty_field(history)) return context;
  if (after_spaces(history).starts_with('[') && split_json(history)) {
    HIPPOCRYPT_TRY(context.history, read_history(history, source));
  } else {
    context.background = history;
  }
  source.report.count(history_fields);
  return context;
}

/// Puts the context before the turns, with one message of the system first.
std::vector<Turn> with_context(ChatContext context, std::vector<Turn> turns) {
  std::string preamble = join_paragraphs(std::move(context.system), context.background);
  if (preamble.empty() && context.history.empty()) return turns;
  std::vector<Turn> all{{Role::system, std::move(preamble)}};
  for (std::vector<Turn>* part : {&context.history, &turns}) {
    for (Turn& turn : *part) {
      std::string& system = all.front().text;
      if (turn.role != Role::system || &turn != &part->front()) {
        all.push_back(std::move(turn));
      } else if (turn.text != system) {
        system = join_paragraphs(std::move(system), turn.text);
      }
    }
  }
  if (all.front().text.empty()) all.erase(all.begin());
  return all;
}

/// Keeps the answers among these turns from being learned, because they belong to a prompt.
void mark_as_prompt(std::vector<Turn>& turns, NoteSource& source) {
  for (Turn& turn : turns) {
    if (turn.role != Role::assistant || !turn.is_learned) continue;
    turn.is_learned = !source.options().pairs.has_second_rules;
    if (turn.is_learned) source.report.count(learned_prompt_answers);
  }
}

/// Returns whether the answer is left out because of its label, and counts such labels.
bool is_rejected_answer(const FieldChoice& choice, const Record& record, NoteSource& source) {
  const ReadOptions& options = source.options();
  const auto place = choice[FieldRole::label];
  if (!place || !options.asked.reads_inputs || options.is_verbatim) return false;
  const std::string label = lower(without_outer_spaces(record.values[*place]));
  // `notes convert` writes labels as a list.
  const bool is_false = is_among({"false", "[\"false\"]"}, label);
  if (is_false && options.pairs.has_second_rules) {
    source.report.count(rejected_answers);
    return true;
  }
  if (is_false || is_among({"0", "0.0", "-1", "no", "bad", "reject", "rejected"}, label))
    source.report.count(doubtful_answers);
  return false;
}

/// Makes the note of an input and its answer. What the model is asked never depends on the answer.
void compose_pair(const FieldChoice& choice, ChatContext context, Record& record, Note& note,
                  const NoteSource& source) {
  const auto take = [&](FieldRole role) { return record.take(choice, role); };
  const ReadOptions& options = source.options();
  const bool is_alpaca = choice[FieldRole::instruction].has_value();
  note.text = take(choice[FieldRole::output] ? FieldRole::output : FieldRole::completion);
  if (is_blank(note.text) && !options.is_verbatim) context.history.clear();  // It is left out.
  std::string prompt = take(is_alpaca ? FieldRole::instruction : FieldRole::prompt);
  const std::string input = take(FieldRole::input);
  // In other tasks a system text alone makes no conversation, which only chat models can learn.
  const bool has_system_message = options.pairs.has_second_rules && options.asked.reads_inputs &&
                                  !context.system.empty() && !(is_blank(prompt) && is_blank(input));
  if (!context.history.empty() || has_system_message) {
    prompt = join_paragraphs(std::exchange(context.background, {}), prompt);
    note.turns =
        with_context(std::move(context), {{Role::user, join_paragraphs(std::move(prompt), input)}});
    if (!is_blank(note.text)) note.turns.push_back({Role::assistant, std::move(note.text)});
    note.text.clear();
    return;
  }
  if (!is_blank(input)) prompt.append(is_alpaca ? "\n\n" : "").append(input);
  const std::string preamble = join_paragraphs(std::move(context.system), context.background);
  if (!preamble.empty()) prompt = join_paragraphs(preamble, prompt);
  if (is_alpaca) prompt.append("\n\n");
  if (!is_blank(prompt)) note.prompt = std::move(prompt);
  if (note.prompt.empty() && options.asked.reads_inputs) note.text.clear();
}

/// Replaces an answer that is one message of the assistant, as in preference data, by its words.
Status unwrap_answer(std::string& answer, NoteSource& source) {
  if (!after_spaces(answer).starts_with('{')) return {};
  const std::string list = '[' + answer + ']';
  if (!begins_with_message(list)) return {};
  HIPPOCRYPT_TRY(std::vector<Turn> turns, read_messages(list, source));
  if (turns.size() == 1 && turns.front().role == Role::assistant)
    answer = std::move(turns.front().text);
  return {};
}

}  // namespace

Status read_nested_pair(const FieldChoice& choice, std::size_t first_nested, Record& record,
                        NoteSource& source) {
  const bool has_second_rules = source.options().pairs.has_second_rules;
  for (const auto answer : {choice[FieldRole::completion], choice[FieldRole::output]}) {
    if (answer && *answer >= first_nested && has_second_rules)
      HIPPOCRYPT_TRY_VOID(unwrap_answer(record.values[*answer], source));
  }
  const auto prompt = choice[FieldRole::prompt], completion = choice[FieldRole::completion];
  const auto has_messages = [&](std::optional<std::size_t> place) {
    return place && *place >= first_nested && begins_with_message(record.values[*place]);
  };
  if (!prompt || (!has_messages(prompt) && !has_messages(completion))) return {};
  for (const auto place : {prompt, completion}) {
    if (!place) continue;
    std::string& value = record.values[*place];
    // A field of messages that stands for the prompt has been read already.
    if (has_second_rules && place == prompt && value.empty() && !record.turns.empty()) {
      mark_as_prompt(record.turns, source);
      continue;
    }
    if (has_messages(place)) {
      HIPPOCRYPT_TRY(std::vector<Turn> turns, read_messages(value, source));
      if (place == prompt) mark_as_prompt(turns, source);
      std::ranges::move(turns, std::back_inserter(record.turns));
      if (has_second_rules) value.clear();
    } else if (*place < first_nested || value != "[]") {
      record.turns.push_back(
          {place == prompt ? Role::user : Role::assistant, std::exchange(value, {})});
    }
  }
  return {};
}

Result<bool> compose_chat(const FieldChoice& choice, Record& record, Note& note,
                          NoteSource& source) {
  if (is_rejected_answer(choice, record, source)) return false;
  const auto take = [&](FieldRole role) { return record.take(choice, role); };
  HIPPOCRYPT_TRY(ChatContext context,
                 read_context(take(FieldRole::system), take(FieldRole::history), source));
  const NoteFormat format = source.report.format;
  if (source.options().pairs.has_second_rules &&
      (format == NoteFormat::table || format == NoteFormat::workbook))
    HIPPOCRYPT_TRY_VOID(read_nested_pair(choice, 0, record, source));
  const bool is_alpaca = choice[FieldRole::instruction].has_value();
  // A table has its messages as JSON in a cell, or a dialogue as plain text.
  std::string dialogue = take(FieldRole::messages);
  if (begins_with_message(dialogue)) {
    HIPPOCRYPT_TRY(record.turns, read_messages(std::exchange(dialogue, {}), source));
  }
  if (choice[FieldRole::text]) {
    note.text = take(FieldRole::text);
  } else if (!is_blank(dialogue)) {
    note.text = std::move(dialogue);
  } else if (choice[FieldRole::messages] || (!is_alpaca && !record.turns.empty())) {
    if (std::string answer = take(FieldRole::completion);
        !source.options().answer.empty() && !answer.empty()) {
      mark_as_prompt(record.turns, source);
      record.turns.push_back({Role::assistant, std::move(answer)});
    }
    // Answers in the history alone do not make a record that has none worth learning.
    if (has_answer(record.turns) || source.options().is_verbatim)
      note.turns = with_context(std::move(context), std::move(record.turns));
  } else {
    compose_pair(choice, std::move(context), record, note, source);
  }
  return source.clinical->annotate(note, take(FieldRole::label), record.marks);
}

}  // namespace hippocrypt::notes
