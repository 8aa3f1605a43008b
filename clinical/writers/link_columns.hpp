// The columns about the links of a mention. NOTE_NLP has the same values among its modifiers.
#pragma once

#include "clinical/writers/mention_columns.hpp"

namespace hippocrypt::app {

/// Returns link_NAME for each of the task's links, and then linked_to, linked_by and links. A
/// task without links has none.
std::vector<MentionColumn> link_columns(const task::TaskConfig& task);

/// Holds a link by the numbers of its ends among the mentions.
struct NumberedLink {
  std::string_view name;
  std::size_t from = 0, to = 0;
};

/// Returns the links whose ends are both among the mentions, which must outlive the result.
std::vector<NumberedLink> numbered_links(std::span<const notes::Mention> mentions);

/// Appends the text cells of link_columns to NOTE_NLP's term_modifiers, with ';' and '=' in
/// percent-encoding. Values that its 2,000 bytes cannot hold give way to "links_cut=true".
void add_link_modifiers(std::span<const MentionColumn> columns, const notes::Mention& mention,
                        const NoteResult& note, std::string& modifiers);

}  // namespace hippocrypt::app
