#include "notes/reading/chat_record.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "notes/note_line.hpp"
#include "notes/reading/annotations/label_fields.hpp"
#include "notes/reading/chat_messages.hpp"
#include "notes/reading/json_fields.hpp"
#include "notes/reading/sources.hpp"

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
  std::string preamble;       // the system text, and a history that is a text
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
                                 NoteFileReport& report) {
  ChatContext context;
  if (!is_empty_field(system)) {
    const auto parts = read_text_parts(system);
    context.preamble = std::move(system);
    if (parts && *parts) context.preamble = **parts;
    report.count(system_fields);
  }
  if (is_empty_field(history)) return context;
  if (after_spaces(history).starts_with('[') && split_json(history)) {
    HIPPOCRYPT_TRY(context.history, read_history(history, report));
  } else {
    context.preamble = join_paragraphs(std::move(context.preamble), history);
  }
  report.count(history_fields);
  return context;
}

/// Puts the context before the turns, with one message of the system first.
std::vector<Turn> with_context(ChatContext context, std::vector<Turn> turns) {
  if (context.preamble.empty() && context.history.empty()) return turns;
  std::vector<Turn> all{{Role::system, std::move(context.preamble)}};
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

}  // namespace

Result<bool> compose_chat(const FieldChoice& choice, Record& record, Note& note,
                          NoteSource& source) {
  const auto take = [&](FieldRole role) { return record.take(choice, role); };
  HIPPOCRYPT_TRY(ChatContext context,
                 read_context(take(FieldRole::system), take(FieldRole::history), source.report));
  const bool is_alpaca = choice[FieldRole::instruction].has_value();
  // A table has its messages as JSON in a cell, or a dialogue as plain text.
  std::string dialogue = take(FieldRole::messages);
  if (begins_with_message(dialogue)) {
    HIPPOCRYPT_TRY(record.turns, read_messages(std::exchange(dialogue, {}), source.report));
  }
  if (choice[FieldRole::text]) {
    note.text = take(FieldRole::text);
  } else if (!is_blank(dialogue)) {
    note.text = std::move(dialogue);
  } else if (choice[FieldRole::messages] || (!is_alpaca && !record.turns.empty())) {
    if (std::string answer = take(FieldRole::completion);
        !source.options().answer.empty() && !answer.empty())
      record.turns.push_back({Role::assistant, std::move(answer)});
    // Answers in the history alone do not make a record that has none worth learning.
    if (has_answer(record.turns) || source.options().is_verbatim)
      note.turns = with_context(std::move(context), std::move(record.turns));
  } else {
    note.text = take(choice[FieldRole::output] ? FieldRole::output : FieldRole::completion);
    std::string prompt = take(is_alpaca ? FieldRole::instruction : FieldRole::prompt);
    const std::string input = take(FieldRole::input);
    if (!context.history.empty() && !is_blank(note.text)) {
      note.turns =
          with_context(std::move(context), {{Role::user, join_paragraphs(std::move(prompt), input)},
                                            {Role::assistant, std::exchange(note.text, {})}});
    } else {
      // A system text alone makes no conversation, on which only chat models could train.
      if (!is_blank(input)) prompt.append(is_alpaca ? "\n\n" : "").append(input);
      if (!context.preamble.empty()) prompt = join_paragraphs(std::move(context.preamble), prompt);
      if (is_alpaca) prompt.append("\n\n");
      if (!is_blank(prompt)) note.prompt = std::move(prompt);
      if (note.prompt.empty() && source.options().asked.reads_inputs) note.text.clear();
    }
  }
  Marks& marks = record.marks;
  HIPPOCRYPT_TRY_VOID(read_label_cell(take(FieldRole::label), marks, source));
  return source.annotations.apply(
      note, std::exchange(marks, {.is_broken = marks.is_broken, .annotator = marks.annotator}));
}

}  // namespace hippocrypt::notes
