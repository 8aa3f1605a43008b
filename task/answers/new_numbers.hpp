#pragma once
// Finds the numbers of an answer that its input does not have, since a model may have invented
// them.

#include <string>
#include <string_view>
#include <vector>

#include "task/answers/exchange.hpp"

namespace hippocrypt::task {

/// Returns each such number once, as the answer writes it. Numbers are compared by their value, in
/// the digits of any script: 2.50 equals 2,5, and 1,000 equals 1000. Signs, units and numbers that
/// are written as words are not read, nor are the marks of a numbered list.
std::vector<std::string> new_numbers(std::string_view answer, const Messages& asked);

}  // namespace hippocrypt::task
