#pragma once
// The columns about a written answer. They reach `generate`, `serve`, Python and the console.

#include "clinical/writers/label_columns.hpp"
#include "task/answers/new_numbers.hpp"
#include "task/answers/new_words.hpp"

namespace hippocrypt::app {

inline std::vector<std::string> new_numbers_of(const NoteResult& result,
                                               const task::TaskConfig& task) {
  return task::new_numbers(result.answer, task::last_exchange(*result.note, task).asked);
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
