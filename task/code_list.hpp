#pragma once
// A public list of a field's valid values, each with a code, a name or both.

#include <span>

#include "task/config/label_spellings.hpp"

namespace hippocrypt::task {

struct CodeList {
  std::string field = {};  ///< It is empty if the file names none.
  std::vector<ListedValue> values = {};
};

enum class ListedAs : bool { name, code };

/// Returns how a label spells the value. A value that lacks the wanted spelling takes the other.
const std::string& spelling_of(const ListedValue& value, ListedAs wanted);

/// Returns whether the list may be that of a field, which is so unless they have different names.
bool may_list_field(const CodeList& list, std::string_view field);

/// Adds the other spelling of each label that a list has to task.names, and returns those labels.
std::vector<std::string> add_other_spellings(std::span<const CodeList> lists, TaskConfig& task);

}  // namespace hippocrypt::task
