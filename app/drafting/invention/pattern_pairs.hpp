#pragma once
// Invents pairs by putting mentions of listed values into sentences. These are the user's patterns,
// and the task's examples without their own values.

#include <span>

#include "app/drafting/invention/dealt_values.hpp"

namespace hippocrypt::app {

/// Returns the same pairs for the same arguments. Every field of the task's answer must have a
/// list. A field that a sentence lacks is mentioned anywhere in it. A placeholder that is no field
/// gets the word that an example has in such a place, or nothing.
std::vector<InventedPair> pairs_of_patterns(const task::TaskConfig& task,
                                            std::span<const std::string> patterns,
                                            std::size_t count);

bool names_a_field(std::string_view pattern, const task::AnswerForm& form);

}  // namespace hippocrypt::app
