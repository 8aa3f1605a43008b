#include "task/code_list.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

#include "task/config/name_list.hpp"
#include "task/notes/reading/field_names.hpp"

namespace hippocrypt::task {

const std::string& spelling_of(const ListedValue& value, ListedAs wanted) {
  const bool takes_code = wanted == ListedAs::code ? !value.code.empty() : value.name.empty();
  return takes_code ? value.code : value.name;
}

bool may_list_field(const CodeList& list, std::string_view field) {
  return list.field.empty() || field.empty() || notes::place_of_field({&list.field, 1}, field);
}

std::vector<std::string> add_other_spellings(std::span<const CodeList> lists, TaskConfig& task) {
  std::set<std::string> entries{task.names->begin(), task.names->end()};
  std::vector<std::string> spelled;
  for (const LabelField& field : label_fields(task)) {
    std::map<std::string, std::string> others;
    for (const CodeList& list : lists) {
      for (const auto& [code, name] : list.values) {
        if (code.empty() || name.empty() || !may_list_field(list, field.name)) continue;
        others.emplace(label_key(code), std::string{name_mark} + name);
        others.emplace(label_key(name), std::string{code_mark} + code);
      }
    }
    for (const std::string& label : field.of(task.labels)) {
      const auto other = others.find(label_key(field.value_of(label)));
      if (other == others.end()) continue;
      entries.insert(fmt::format("{}: {}", label, other->second));
      spelled.push_back(label);
    }
  }
  if (!spelled.empty()) task.names.edit().assign_range(entries);
  return spelled;
}

}  // namespace hippocrypt::task
