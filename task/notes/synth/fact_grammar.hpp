#pragma once
// How hospitals write down facts. A wording is a cue ("Started on") in a frame ("@ % and %."),
// where % stands for a fact. Some pairs of cue and frame are kept for the patients who are held
// out.

#include <string>
#include <string_view>
#include <vector>

#include "task/notes/note.hpp"
#include "task/notes/synth/lexicon.hpp"

namespace hippocrypt::notes {

/// One part of a note, present in `percent` of them.
struct FactPart {
  std::size_t percent;
  /// Templates for an Expander; they are the same where the part holds no fact.
  std::vector<std::string> training, heldout;

  const std::vector<std::string>& wordings(Split split) const {
    return split == Split::train ? training : heldout;
  }
};

/// A way to write notes.
struct FactForm {
  std::string name;
  std::string_view separator;  ///< between parts
  std::vector<FactPart> parts;
};

/// In alphabetical order.
const std::vector<FactForm>& fact_forms();
/// The form called `name`, or nullptr.
const FactForm* find_fact_form(std::string_view name);

/// Lists that the templates use beside those of a speciality: `past` and `relative`.
const Lists& fact_lists();
/// Words that no language has, for all slots. A model cannot know them, so it learns to copy from
/// the text.
const Lists& invented_terms();

}  // namespace hippocrypt::notes
