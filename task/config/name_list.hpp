#pragma once
// The public names of a task's labels. An entry of task.names is "LABEL: NAME", or
// "LABEL: /PATTERN/" with a regular expression of RE2, in which case does not count. "FIELD: NAME"
// names a field, which is "label" in a task without named fields. task/config/label_spellings.hpp
// has two more forms.

#include <memory>
#include <optional>

#include "task/config/task_config.hpp"

namespace re2 {
class RE2;
}

namespace hippocrypt::task {

inline constexpr std::size_t most_names = 200'000, most_patterns = 256, most_name_bytes = 2000;

/// These begin a label's other spelling in a list of codes.
inline constexpr std::string_view code_mark = "code=", name_mark = "name=";

/// A listed code only spells its label, and is not sought in notes.
enum class NameUse : std::uint8_t { sought, listed_name, listed_code };

struct LabelName {
  std::size_t label = 0;  ///< its place in task.labels
  std::string_view text = {};
  bool is_pattern = false;
  bool is_of_field = false;  ///< `label` is then the place of a field
  NameUse use = NameUse::sought;
};

/// Returns what each entry of task.names says, or nothing for a faulty one.
std::vector<std::optional<LabelName>> parsed_names(const TaskConfig& task);

/// Returns each label's own value, task.label_names and task.names. They point into `task`.
std::vector<LabelName> names_of_labels(const TaskConfig& task);

/// Does the same for the fields.
std::vector<LabelName> names_of_fields(const TaskConfig& task);

/// Adds the entries of another task's names whose labels `task` has.
void add_names_of_task(const TaskConfig& other, TaskConfig& task);

/// Returns what is wrong with task.names, with the remedy, or nothing.
std::string name_fault(const TaskConfig& task);

/// Returns words such as "72 public names and 4 patterns", or nothing if task.names is empty.
std::string name_count_words(const TaskConfig& task);

/// The result says itself whether the pattern is valid.
std::unique_ptr<re2::RE2> compile_name_pattern(std::string_view pattern);

}  // namespace hippocrypt::task
