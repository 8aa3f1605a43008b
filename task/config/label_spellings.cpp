#include "task/config/label_spellings.hpp"

#include <algorithm>

#include "task/config/name_list.hpp"

namespace hippocrypt::task {

std::vector<ListedValue> other_spellings(const TaskConfig& task) {
  std::vector<ListedValue> others(task.labels.size());
  for (const auto& name : parsed_names(task)) {
    if (!name || name->is_of_field) continue;
    if (name->use == NameUse::listed_code) others[name->label].code = name->text;
    if (name->use == NameUse::listed_name) others[name->label].name = name->text;
  }
  return others;
}

std::size_t place_of_other_spelling(std::string_view value, const TaskConfig& task,
                                    const LabelField& field) {
  const std::string key = label_key(value);
  const auto labels = field.of(task.labels);
  for (const std::string_view entry : *task.names) {
    // This runs for every note, so most entries are ruled out by one character.
    if (entry.size() <= key.size() || entry[entry.size() - key.size() - 1] != '=') continue;
    const std::string_view before = entry.substr(0, entry.size() - key.size());
    if (!before.ends_with(code_mark) && !before.ends_with(name_mark)) continue;
    if (label_key(entry.substr(before.size())) != key) continue;
    const auto label = std::ranges::find(labels, before.substr(0, before.rfind(':')));
    if (label != labels.end()) return static_cast<std::size_t>(label - labels.begin());
  }
  return field.size;
}

}  // namespace hippocrypt::task
