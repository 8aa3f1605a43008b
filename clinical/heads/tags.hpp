#pragma once
// Turns the tags of words into mentions, in the schemes IO, BIO, BIOES and BILOU.

#include "task/notes/structure.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::task {

struct Tag {
  std::string kind = {};  ///< empty outside mentions
  bool is_first = false, is_last = false;
};

/// Reads a label such as "O", "B-Drug", "Drug-B" or "Drug". A bare "B" or "I" has the kind
/// "entity".
Tag tag_of_label(std::string_view label);

/// Reads all labels of a head. Beside plain kinds, "e-mail" and "Hepatitis-B" are plain kinds too.
std::vector<Tag> tags_of_labels(std::span<const std::string> labels);

struct TaggedWord {
  std::size_t token = 0;  ///< its first in the document
  notes::TextPlace place;
  const Tag* tag = nullptr;
  double probability = 0;
};

/// Appends the next window to the words of a document. Where both have tagged the same words, the
/// window takes over nearest to their middle, at a place that neither has inside a mention.
void join_tagged_window(std::vector<TaggedWord>& words, std::span<const TaggedWord> window);

/// Takes the place from a mention's first word to its last.
notes::Mention mention_at(std::string_view document, const std::string& kind,
                          notes::TextPlace place, double confidence);

/// Divides the mentions that cross the beginning of an item, or of a paragraph.
void divide_mentions(std::string_view document, notes::Opening at,
                     std::vector<notes::Mention>& mentions);

/// Returns the mentions in order, none of which crosses the end of an item. A mention's confidence
/// is the mean probability of its tags.
std::vector<notes::Mention> tagged_mentions(std::string_view document,
                                            std::span<const TaggedWord> words);

}  // namespace hippocrypt::task
