#pragma once
// What annotators said about a document.

#include <cstddef>
#include <string>
#include <vector>

namespace hippocrypt::notes {

/// A marked part of a document: bytes [begin, end) of the note's prompt.
struct Span {
  std::size_t begin = 0, end = 0;
  std::string kind;  ///< as in the note's facts: "drug", "absent_diagnosis"
  /// The fact's value where it is not these bytes, as for a mention in several pieces.
  std::string value = {};

  bool operator==(const Span&) const = default;
};

struct Annotations {
  std::vector<Span> spans = {};          ///< by their beginning
  std::vector<std::string> labels = {};  ///< of the whole document

  bool operator==(const Annotations&) const = default;
};

}  // namespace hippocrypt::notes
