#pragma once
// A label from a list of codes is spelled as its code or as its name. task.names has the other
// spelling, as "LABEL: code=CODE" or "LABEL: name=NAME", and notes may use either.

#include "task/config/label_fields.hpp"

namespace hippocrypt::task {

struct ListedValue {
  std::string code = {}, name = {};  ///< Either may be empty.
};

/// Returns each label's other spelling. It has an empty entry for a label without any.
std::vector<ListedValue> other_spellings(const TaskConfig& task);

/// Returns the place in the field of the label with this other spelling, or else the field's size.
std::size_t place_of_other_spelling(std::string_view value, const TaskConfig& task,
                                    const LabelField& field);

}  // namespace hippocrypt::task
