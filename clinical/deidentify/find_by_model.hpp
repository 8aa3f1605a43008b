#pragma once
// Turns the words that a model has scored into identifiers.

#include <span>

#include "clinical/deidentify/known_names.hpp"
#include "clinical/deidentify/normalize.hpp"

namespace hippocrypt::privacy {

/// Adds the words from `threshold` on to the document, joined with their neighbours, and teaches
/// `names` those that are surely names. The words are in order, in bytes of the original text.
void find_by_model(Document& document, const NormalizedText& normalized,
                   std::span<const Span> words, double threshold, KnownNames& names);

}  // namespace hippocrypt::privacy
