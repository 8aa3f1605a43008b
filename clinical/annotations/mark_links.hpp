// Reads the relations of annotation tools, and turns them into the links of mentions.
#pragma once

#include <map>

#include "clinical/annotations/label_fields.hpp"
#include "task/notes/mention.hpp"
#include "task/notes/reading/marks.hpp"

namespace hippocrypt::notes {

/// Adds the entries of a list that name two spans by their IDs, as doccano's "relations" and our
/// own "links" do, or by their offsets, as Prodigy does. Returns whether the list holds links.
bool read_mark_links(const JsonField& list, Marks& marks);

/// Lets links name their ends by ID where they had offsets, before those are converted.
void identify_link_ends(Marks& marks);

/// Gives the mentions their links. `places` has the places of the marks that were kept, by ID.
/// The report counts and names the links that are left out.
void link_mentions(const Marks& marks, const std::map<std::string, TextPlace>& places,
                   std::span<Mention> mentions, NoteFileReport& report);

}  // namespace hippocrypt::notes
