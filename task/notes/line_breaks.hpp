// Recognises what exports have made of a note's line breaks.
#pragma once

#include <string>
#include <string_view>

#include "task/notes/structure_rules.hpp"

namespace hippocrypt::notes {

/// Returns a text with the same offsets, in which every form of line break is white space with a
/// line feed. The first rules change nothing.
std::string with_plain_breaks(std::string_view note, StructureRules rules);

}  // namespace hippocrypt::notes
