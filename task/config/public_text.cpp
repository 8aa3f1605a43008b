#include "task/config/public_text.hpp"

#include <fmt/core.h>

#include "task/notes/origin_marks.hpp"

namespace hippocrypt::task {

std::vector<PublicList> public_lists(const TaskConfig& task) {
  const auto one = [](const std::string& text) {
    return text.empty() ? std::vector<std::string>{} : std::vector{text};
  };
  std::vector<PublicList> lists{{"fields", "field", task.fields},
                                {"labels", "label", task.labels},
                                {"label_names", "label name", task.label_names},
                                {"names", "name", *task.names},
                                {"kinds", "kind", task.kinds},
                                {"links", "link", task.links},
                                {"terms", "term", *task.terms},
                                {"instruction", "instruction", one(task.instruction)},
                                {"template", "template", one(task.prompt_template)},
                                {"input", "input template", one(task.input)},
                                {"input_columns", "column name", task.input_columns},
                                {"answer_column", "column name", one(task.answer_column)},
                                {"answer_values", "value", *task.answer_values},
                                {"example_inputs", "example", task.example_inputs},
                                {"example_answers", "example", task.example_answers}};
  std::erase_if(lists, [](const PublicList& list) { return list.texts.empty(); });
  return lists;
}

PublicTextFault marked_public_text(const TaskConfig& task) {
  for (const PublicList& list : public_lists(task)) {
    for (std::size_t i = 0; i < list.texts.size(); ++i) {
      const std::string& text = list.texts[i];
      if (text.find(notes::model_mark_start) == std::string::npos &&
          text.find(notes::account_mark_start) == std::string::npos)
        continue;
      return {list.key, fmt::format("{} {} carries the mark of a model or of a privacy account",
                                    list.entry, i + 1)};
    }
  }
  return {};
}

}  // namespace hippocrypt::task
