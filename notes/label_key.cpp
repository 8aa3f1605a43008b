// Configurations compare labels too, so this is linked by parties that never read notes.

#include "base/text.hpp"
#include "base/trim.hpp"
#include "notes/task_example.hpp"

namespace hippocrypt::notes {

std::string label_key(std::string_view label) {
  label = without_outer_spaces(label);
  if (label.size() > 2 && label.ends_with(".0")) {
    const std::string_view whole = label.substr(0, label.size() - 2);
    const std::string_view digits = whole.substr(whole.starts_with('-') ? 1 : 0);
    if (std::all_of(digits.begin(), digits.end(), is_digit)) label = whole;
  }
  return lower(label);
}

}  // namespace hippocrypt::notes
