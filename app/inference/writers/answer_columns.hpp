#pragma once
// The columns about a written answer. They reach `generate`, `serve`, Python and the console.

#include "clinical/writers/label_columns.hpp"
#include "task/answers/new_numbers.hpp"
#include "task/answers/new_words.hpp"
#include "task/config/answer_form.hpp"

namespace hippocrypt::app {

inline std::vector<std::string> new_numbers_of(const NoteResult& result,
                                               const task::TaskConfig& task) {
  return task::new_numbers(result.answer, task::last_exchange(*result.note, task).asked);
}

/// Adds each field's value, and with lists its code and its confidence. A name that the table
/// already has gets "answer_" before it.
inline void add_answer_fields(const task::TaskConfig& task, std::vector<LabelColumn>& columns) {
  constexpr const char* text = R"({"type": "string", "nullable": true})";
  constexpr const char* number = R"({"type": "number", "nullable": true})";
  const auto add = [&columns](LabelColumn column) {
    while (std::ranges::contains(columns, column.name, &LabelColumn::name) ||
           column.name == "patient" || column.name == "note")
      column.name.insert(0, "answer_");
    columns.push_back(std::move(column));
  };
  const auto form = std::make_shared<const task::AnswerForm>(task);
  for (std::size_t f = 0; f < form->fields().size(); ++f) {
    const task::AnswerField& field = form->fields()[f];
    if (form->fields().size() > 1 || field.name != "answer") {
      add({field.name, text, [form, f](const NoteResult& one) {
             const std::string_view value = form->split(one.answer)[f].text;
             return value.empty() ? Cell{} : Cell(value);
           }});
    }
    if (field.has_codes()) {
      add({field.name + "_code", text, [form, f](const NoteResult& one) {
             const auto* value = form->fields()[f].find(form->split(one.answer)[f].text);
             return value == nullptr || value->code.empty() ? Cell{} : Cell(value->code);
           }});
    }
    if (field.values.empty()) continue;
    add({field.name + "_confidence", number, [f](const NoteResult& one) {
           const std::vector<double>& all = one.field_confidences;
           return all.empty() ? Cell{} : Cell(as_in_table(all[f]));
         }});
  }
}

inline std::vector<LabelColumn> answer_columns(const task::TaskConfig& task) {
  constexpr const char* flag = R"({"type": "boolean"})";
  constexpr const char* texts = R"({"type": "array", "items": {"type": "string"}})";
  std::vector<LabelColumn> columns{
      {"answer", R"({"type": "string"})", [](const NoteResult& one) { return Cell(one.answer); }},
      {"input_cut", flag, [](const NoteResult& one) { return Cell(one.is_input_cut); }},
      {"answer_cut", flag, [](const NoteResult& one) { return Cell(one.is_cut_short); }},
      {"new_numbers", texts,
       [task](const NoteResult& one) { return Cell(new_numbers_of(one, task)); }}};
  if (task.decoding.loop_guard)
    columns.push_back(
        {"loop_cut", flag, [](const NoteResult& one) { return Cell(one.is_loop_cut); }});
  columns.push_back({"new_words", texts, [task](const NoteResult& one) {
                       const task::Messages asked = task::last_exchange(*one.note, task).asked;
                       return Cell(task::new_words(one.answer, asked));
                     }});
  return columns;
}

}  // namespace hippocrypt::app
