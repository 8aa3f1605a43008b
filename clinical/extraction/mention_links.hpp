// The links between the mentions of one document: those that annotators marked, and those of the
// rule that takes the nearest mention.
#pragma once

#include <array>
#include <set>
#include <span>

#include "task/config/links.hpp"
#include "task/notes/mention.hpp"
#include "task/notes/structure.hpp"

namespace hippocrypt::task {

/// Holds the beginning and the end of the mention that a link leads from, and then of the other.
using LinkedPlaces = std::set<std::array<std::size_t, 4>>;

/// Returns the annotated links of a type. Their kinds give their direction, whichever way they
/// were drawn. `misfits` counts the links of its name whose ends do not have its kinds.
LinkedPlaces marked_links(const LinkType& type, std::span<const notes::Mention> mentions,
                          std::size_t* misfits = nullptr);

/// Returns the links of a type that a model or the rule has given the mentions.
LinkedPlaces predicted_links(const LinkType& type, std::span<const notes::Mention> mentions);

/// Gives each mention of type.from a link to the nearest one of type.to in its sentence or
/// item, in place of its other links of that name. Commas count more than "and", and that more than
/// other words; those of mentions do not count. The mentions of one kind are assigned together, so
/// that a drug rarely gets doses from both sides. The earlier of two wins.
void link_to_nearest(const LinkType& type, std::string_view document,
                     const std::vector<notes::Sentence>& sentences,
                     std::span<notes::Mention> mentions);

}  // namespace hippocrypt::task
