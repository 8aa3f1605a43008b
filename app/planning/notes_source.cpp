#include "app/planning/notes_source.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/plain_name.hpp"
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

std::string plain_name_of(const std::string& text) {
  std::string name;
  for (const char c : text) {
    const bool is_plain = is_plain_name(std::string{'x', c});
    if (is_plain || name.empty() || name.back() != '-') name.push_back(is_plain ? c : '-');
  }
  name.erase(0, std::min(name.find_first_not_of("-."), name.size()));
  name.resize(std::min(name.size(), max_plain_name_bytes / 2));
  return name.empty() ? "hospital" : name;
}

}  // namespace hippocrypt::app
