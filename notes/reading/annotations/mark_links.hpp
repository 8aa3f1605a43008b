// Reads the relations of annotation tools, and turns them into the links of mentions.
#pragma once

#include <map>

#include "notes/mention.hpp"
#include "notes/reading/annotations/label_fields.hpp"
#include "notes/reading/annotations/marks.hpp"

namespace hippocrypt::notes {

/// Adds the entries of a list that name two spans by their IDs, as doccano's "relations" and our
/// own "links" do. Returns whether there were any.
bool read_mark_links(const JsonField& list, Marks& marks);

/// Gives the mentions their links. `places` has the places of the marks that were kept, by ID.
void link_mentions(std::span<const MarkLink> links, const std::map<std::string, TextPlace>& places,
                   std::span<Mention> mentions);

}  // namespace hippocrypt::notes
