#include "app/planning/notes_source.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "task/notes/option_table.hpp"

namespace hippocrypt::app {

std::string notes_value(const NotesSource& notes) {
  const std::string path = toml_string(notes.path);
  std::string fields;
  for (const notes::OptionRow& row : notes::option_rows()) {
    std::string value;
    if (row.list != nullptr) {
      for (const std::string& word : notes.fields.*row.list) {
        value += (value.empty() ? "[" : ", ") + toml_string(word);
      }
      if (!value.empty()) value += ']';
    } else if (!(notes.fields.*row.word).empty()) {
      value = toml_string(notes.fields.*row.word);
    }
    if (!value.empty()) fields += fmt::format(", {} = {}", row.key, value);
  }
  return fields.empty() ? path : fmt::format("{{path = {}{}}}", path, fields);
}

}  // namespace hippocrypt::app
