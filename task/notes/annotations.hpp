#pragma once
// What annotators said about a document.

#include <string>
#include <string_view>
#include <vector>

#include "task/notes/mention.hpp"

namespace hippocrypt::notes {

struct Annotations {
  /// The marked mentions, by their places. A value differs from the text at its place only if the
  /// mention is in several pieces.
  std::vector<Mention> mentions = {};
  /// Those of the whole document. With named fields, each is "FIELD=VALUE"; a field without an
  /// entry is unknown, and "FIELD=" says that it has no value.
  std::vector<std::string> labels = {};
  bool has_facts = false;  ///< it was annotated for facts, although it may have none
  /// The facts without places, in the order of their source. Some sources mark no mentions.
  std::vector<Mention> facts = {};
  /// A record's own JSON of the facts, if print_facts gives other bytes. Fingerprints hash it.
  std::string wording = {};

  bool operator==(const Annotations&) const = default;

  /// Sets the facts to the distinct ones of `stated`, in the order in which they are printed.
  void set_facts(const std::vector<Mention>& stated);
  /// Returns whether there are mentions, which fit `document` and mark exactly the facts.
  bool has_valid_mentions(std::string_view document) const;
};

}  // namespace hippocrypt::notes
