#pragma once
// What the lists and the template of [task] may hold.

#include <cstddef>
#include <string_view>

namespace hippocrypt::app {

inline constexpr std::size_t most_task_values = 1000;  ///< kinds or labels
inline constexpr std::size_t most_task_value_bytes = 200;
inline constexpr std::size_t most_template_bytes = 8192;

/// Returns whether `value` can be a kind, a label or a label's name: a short line of UTF-8.
bool is_task_value(std::string_view value);

}  // namespace hippocrypt::app
