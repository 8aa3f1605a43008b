#pragma once
// One mention of a fact in a document, whether annotators marked it or a model found it.

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/code_match.hpp"
#include "task/notes/fact_place.hpp"

namespace hippocrypt::notes {

/// Joins a mention to another one of its document. Annotations have only the first two members.
struct Link {
  std::string name;
  TextPlace other;  ///< the other mention's place; in annotations, its anchor
  std::string kind = {};
  double confidence = 1;
  bool is_rule = false;  ///< the nearest mention was taken, and no head has decided
  // Only a pipeline fills these.
  bool is_incoming = false;  ///< the other mention belongs to this one
  std::string value = {};
  TextPlace characters = {};

  bool operator==(const Link&) const = default;
};

struct Mention {
  std::string kind;   ///< with the prefixes of its assertions: "drug", "absent_finding"
  std::string value;  ///< as the note has it: "aspirin 75 mg once daily"
  std::optional<TextPlace> place = {};  ///< bytes of the document; nothing: unknown
  double confidence = 1;                ///< from 0 to 1
  std::string assertion = {};           ///< "present", "absent+past", ...; only predictions have it
  TextPlace characters = {};            ///< the place in characters; only a pipeline fills it
  std::shared_ptr<const CodeMatch> code = {};  ///< null: none, or none was looked up

  /// The probability that all assertions that a head has decided are right.
  std::optional<double> assertion_confidence = {};
  std::string section = {};      ///< the title of its section; only a pipeline fills it
  std::string rival_codes = {};  ///< lists the codes that fit equally well, so that it has none
  std::vector<Link> links = {};
  /// An annotated mention with links keeps the place at which it was read, even if its text
  /// changes.
  TextPlace anchor = {};
  std::string found_by = {};  ///< "list" or "model" where a list of terms is used
  std::string term = {};      ///< the list's term, or the long form of an abbreviation

  bool operator==(const Mention&) const = default;

  /// Returns the place, or an empty one if it is unknown.
  TextPlace span() const { return place.value_or(TextPlace{}); }
  /// Returns whether the value is exactly the text at its place, which must lie in `document`.
  bool quotes(std::string_view document) const { return text_at(document, span()) == value; }
};

}  // namespace hippocrypt::notes
