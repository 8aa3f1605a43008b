#pragma once
// What an annotation tool has recorded about one document, before it is checked against the text.

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

/// The most pieces, attributes or events of one mention.
inline constexpr std::size_t max_mention_parts = 64;
/// The most labels of a case. Merging keeps one more, so that the loss is counted in the end.
inline constexpr std::size_t max_case_labels = 2000;

/// Offsets [begin, end) into a document.
struct Stretch {
  std::size_t begin = 0, end = 0;
};

struct MentionAttribute {
  std::string name = {};
  std::string value = {};    ///< empty for a binary attribute
  bool is_of_event = false;  ///< the mention has it as the trigger of an event
};

/// A mention as its tool recorded it, which may not fit the text.
struct Mark {
  std::vector<Stretch> pieces = {};  ///< at least one, in whatever units the tool counts
  std::string kind = {};
  std::string quote = {};  ///< the marked text, if the tool repeats it; it checks the offsets
  std::string value = {};  ///< of the fact; empty: the marked text
  std::vector<MentionAttribute> attributes = {};
  std::string other_kind = {};  ///< counts if `kind` only repeats the marked text
  std::string id = {};          ///< by which links name it
};

struct MarkLink {
  std::string name, from, to;
};

struct Marks {
  std::vector<Mark> mentions = {};
  std::vector<std::string> labels = {};  ///< of the whole document
  bool is_done = false;       ///< an annotator has finished it, so that no mention means no fact
  bool is_broken = false;     ///< a field that may hold spans could not be read
  bool is_rejection = false;  ///< an annotator has said that its label does not apply
  bool is_cell = false;       ///< the offsets count outer spaces, which the note does not keep
  std::vector<std::string> tokens = {};             ///< empty: the words of the text
  std::vector<std::vector<std::string>> tags = {};  ///< columns with a tag for each token
  std::string offsets = {};  ///< a value of ReadOptions::offsets, where the format fixes it
  std::set<std::string> questions = {};               ///< that the labels answer
  std::set<std::string> relations = {}, groups = {};  ///< their names, which may be empty
  std::vector<MarkLink> links = {};
  std::string annotator = {};
  bool has_class_cells = false;  ///< a column of a class holds a 0 or a 1
  std::size_t bytes = 0;         ///< that the mentions take

  /// Adds a copy, since one region may give many mentions. Errors: limit_exceeded (over 64 MiB).
  Status add(const Mark& mention);
};

}  // namespace hippocrypt::notes
