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
constexpr Finding empty_turns{.key = "empty_turns",
                              .words = "messages left out, as they or their question are empty",
                              .is_loss = true,
                              .differs_in_earlier_run = true};
constexpr Finding joined_turns{.key = "joined_turns",
                               .words = "messages joined to the last one of the same speaker",
                               .differs_in_earlier_run = true};
constexpr Finding closing_turns{.key = "closing_turns",
                                .words = "messages left out, as they follow the last answer",
                                .differs_in_earlier_run = true};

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

Result<ChatContext> read_context(std::string system, std::string history, NoteSource& source) {
  ChatContext context;
  if (!is_empty_field(system)) {
    bool uses_tool = false;
    const auto parts = read_text_parts(system, source, uses_tool);
    context.system = std::move(system);
    if (parts && *parts) context.system = **parts;
    source.report.count(system_fields);
  }
  if (is_empty_field(history)) return context;
  HIPPOCRYPT_TRY_VOID(convert_python_messages(history, source));
  const bool has_pairs = history.starts_with("[['") || history.starts_with("[('");
  if (has_pairs && !source.options().is_of_earlier_run) {
    history = json_of_python(history);
    source.report.count(message_lists);
  }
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

/// Returns whether the note keeps a last question that has no answer, and the turns before it.
bool keeps_question(const Note& note, const ReadOptions& options) {
  return options.is_verbatim ||
         (note.has_blank_answer && options.uncoded == "none" && !options.is_of_earlier_run);
}

/// Makes the note of an input and its answer. What the model is asked never depends on the answer.
void compose_pair(const FieldChoice& choice, ChatContext context, Record& record, Note& note,
                  const NoteSource& source) {
  const auto take = [&](FieldRole role) { return record.take(choice, role); };
  const ReadOptions& options = source.options();
  const bool is_alpaca = choice[FieldRole::instruction].has_value();
  note.text = take(choice[FieldRole::output] ? FieldRole::output : FieldRole::completion);
  std::string prompt = take(is_alpaca ? FieldRole::instruction : FieldRole::prompt);
  const std::string input = take(FieldRole::input);
  const bool has_input = !is_blank(prompt) || !is_blank(input);
  note.has_blank_answer = has_input && is_blank(note.text) &&
                          (choice[FieldRole::output] || choice[FieldRole::completion]);
  if (is_blank(note.text) && !keeps_question(note, options)) context.history.clear();
  // In other tasks a system text alone makes no conversation, which only chat models can learn.
  const bool has_system_message = options.pairs.has_second_rules && options.asked.reads_inputs &&
                                  !context.system.empty() && has_input;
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
  if (!begins_with_message(list, source.options())) return {};
  HIPPOCRYPT_TRY(std::vector<Turn> turns, read_messages(list, source));
  if (turns.size() == 1 && turns.front().role == Role::assistant)
    answer = std::move(turns.front().text);
  return {};
}

/// Makes the note of a record's turns. A blank last answer becomes Note::has_blank_answer.
void compose_conversation(const FieldChoice& choice, ChatContext context, Record& record,
                          Note& note, NoteSource& source) {
  const ReadOptions& options = source.options();
  std::vector<Turn>& turns = record.turns;
  std::string answer = record.take(choice, FieldRole::completion);
  if (!options.answer.empty() && !answer.empty()) {
    mark_as_prompt(turns, source);
    turns.push_back({Role::assistant, std::move(answer)});
  } else if (answer == "[]" && !options.is_of_earlier_run) {
    turns.push_back({Role::assistant, ""});
  }
  const bool has_question =
      turns.size() > 1 && !is_blank(turns[turns.size() - 2].text) &&
      (choice[FieldRole::prompt] || turns[turns.size() - 2].role == Role::user);
  note.has_blank_answer = has_question && !options.is_of_earlier_run &&
                          turns.back().role == Role::assistant && turns.back().is_learned &&
                          is_blank(turns.back().text);
  if (note.has_blank_answer) turns.pop_back();
  if (!keeps_question(note, options)) {
    if (note.has_blank_answer && choice[FieldRole::prompt]) return;
    // Answers in the history alone do not make a record that has none worth learning.
    if (!has_answer(turns)) context = {};
  }
  note.turns = with_context(std::move(context), std::move(turns));
}

/// Returns whether the user has named a column of texts that may be a conversation. A text with
/// labels, or with offsets into it, stays as it is.
bool may_be_conversation(const FieldChoice& choice, const NoteSource& source) {
  const ReadOptions& options = source.options();
  return has_cells(source.report.format) && !options.text.empty() && !options.is_of_earlier_run &&
         !choice[FieldRole::label] && options.label.empty() && options.label_file.empty() &&
         (options.asked.reads_inputs || !options.is_verbatim);
}

/// Leaves out empty turns, and the answer to an empty question. For a task that writes answers, it
/// joins a speaker's neighbouring turns, because chat templates need alternating speakers.
void clean_turns(std::vector<Turn>& turns, const ReadOptions& options, NoteFileReport& report) {
  std::vector<Turn> kept;
  bool lacks_question = false;
  for (Turn& turn : turns) {
    const bool follows_same = !kept.empty() && kept.back().role == turn.role;
    // Without its blank last question, a model would be asked the one before it again.
    const bool is_asked = options.is_verbatim && &turn == &turns.back() && turn.role == Role::user;
    const bool is_empty = is_blank(turn.text) && (!is_asked || follows_same);
    if (turn.role == Role::user) lacks_question = is_empty && !follows_same;
    if (is_empty || (lacks_question && turn.role == Role::assistant)) {
      report.count(empty_turns);
    } else if (follows_same && options.asked.reads_inputs &&
               kept.back().is_learned == turn.is_learned) {
      report.count(joined_turns);
      kept.back().text.append("\n\n").append(turn.text);
    } else {
      kept.push_back(std::move(turn));
    }
  }
  turns = std::move(kept);
}

}  // namespace

std::size_t drop_closing_turns(std::vector<Turn>& turns) {
  const auto last = std::ranges::find_last_if(
      turns, [](const Turn& turn) { return turn.role == Role::assistant && turn.is_learned; });
  const std::size_t closing = last.empty() ? 0 : last.size() - 1;
  turns.resize(turns.size() - closing);
  return closing;
}

Status read_nested_pair(const FieldChoice& choice, std::size_t first_nested, Record& record,
                        NoteSource& source) {
  const bool has_second_rules = source.options().pairs.has_second_rules;
  for (const auto answer : {choice[FieldRole::completion], choice[FieldRole::output]}) {
    if (answer && *answer >= first_nested && has_second_rules)
      HIPPOCRYPT_TRY_VOID(unwrap_answer(record.values[*answer], source));
  }
  const bool is_new = !source.options().is_of_earlier_run;
  std::vector<std::pair<FieldRole, bool>> parts;  // says whether each one is a list of messages
  for (const auto role : {FieldRole::prompt, FieldRole::instruction, FieldRole::input,
                          FieldRole::completion, FieldRole::output}) {
    const auto place = choice[role];
    if (!place) continue;
    // JSON as an input is a structure for the model to read, such as a transcript.
    const bool may_be_json = *place >= first_nested && role != FieldRole::instruction &&
                             role != FieldRole::input && (is_new || role != FieldRole::output);
    bool is_list = may_be_json && begins_with_message(record.values[*place], source.options());
    if (is_list && role == FieldRole::output) source.report.count(message_lists);
    if (!is_list) {
      HIPPOCRYPT_TRY(is_list, convert_python_messages(record.values[*place], source));
    }
    parts.emplace_back(role, is_list);
  }
  // A field of messages that stands for the prompt has been read already.
  const bool is_read = !record.turns.empty();
  if (!(is_read && is_new) && std::ranges::none_of(parts, [](auto part) { return part.second; }))
    return {};
  for (const auto& [role, is_list] : parts) {
    const std::size_t place = choice[role].value_or(0);
    std::string& value = record.values[place];
    if (is_list) {
      HIPPOCRYPT_TRY(std::vector<Turn> turns, read_messages(value, source));
      std::ranges::move(turns, std::back_inserter(record.turns));
      if (has_second_rules || is_new) value.clear();
    } else if (is_answer_role(role) || !is_read || !(has_second_rules || is_new)) {
      if (place >= first_nested && value == "[]") continue;
      record.turns.push_back(
          {is_answer_role(role) ? Role::assistant : Role::user, std::exchange(value, {})});
    }
    if (!is_answer_role(role)) mark_as_prompt(record.turns, source);
  }
  return {};
}

Result<bool> compose_chat(const FieldChoice& choice, Record& record, Note& note,
                          NoteSource& source) {
  if (is_rejected_answer(choice, record, source)) return false;
  const auto take = [&](FieldRole role) { return record.take(choice, role); };
  HIPPOCRYPT_TRY(ChatContext context,
                 read_context(take(FieldRole::system), take(FieldRole::history), source));
  const ReadOptions& options = source.options();
  if (has_cells(source.report.format)) {
    const std::size_t first_nested = options.pairs.has_second_rules ? 0 : record.values.size();
    HIPPOCRYPT_TRY_VOID(read_nested_pair(choice, first_nested, record, source));
  }
  // A table has its messages as a list in a cell, or a dialogue as plain text.
  std::string text = take(choice[FieldRole::text] ? FieldRole::text : FieldRole::messages);
  bool is_list = false;
  if (!choice[FieldRole::text] || may_be_conversation(choice, source)) {
    const bool is_empty_list = text == "[]" && !options.is_of_earlier_run;
    is_list = is_empty_list || begins_with_message(text, options);
    if (is_empty_list || (is_list && choice[FieldRole::text])) source.report.count(message_lists);
    if (!is_list) {
      HIPPOCRYPT_TRY(is_list, convert_python_messages(text, source));
    }
  }
  if (is_list) {
    HIPPOCRYPT_TRY(record.turns, read_messages(text, source));
  }
  if (!is_list && (choice[FieldRole::text] || !is_blank(text))) {
    note.text = std::move(text);
  } else if (is_list || choice[FieldRole::messages] || !record.turns.empty()) {
    compose_conversation(choice, std::move(context), record, note, source);
  } else {
    compose_pair(choice, std::move(context), record, note, source);
  }
  if (!options.is_of_earlier_run) {
    clean_turns(note.turns, options, source.report);
    if (options.asked.reads_inputs && !keeps_question(note, options))
      source.report.count(closing_turns, drop_closing_turns(note.turns));
  }
  return source.clinical->annotate(note, take(FieldRole::label), record.marks);
}

}  // namespace hippocrypt::notes
