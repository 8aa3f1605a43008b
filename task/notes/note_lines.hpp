// The lines of a note, and the evidence on whether a line break only wraps a sentence.
#pragma once

#include <string_view>
#include <vector>

#include "task/notes/structure_rules.hpp"

namespace hippocrypt::notes {

struct NoteLine {
  std::string_view text;  ///< without outer white space
  std::string_view body;  ///< the text behind a list marker
  std::size_t indent = 0, paragraph = 0;
  bool is_underlined = false;
  bool continues = false;  ///< The break before it only wraps an item.

  bool has_marker() const { return body.size() < text.size(); }
};

/// Returns the lines that hold text.
std::vector<NoteLine> note_lines(std::string_view note, StructureRules rules);

/// Returns the line without its bullet or number.
std::string_view behind_marker(std::string_view line);
/// Returns whether a check box or a sign such as "(-)" comes first.
bool begins_with_box(std::string_view line);

}  // namespace hippocrypt::notes
