// Finds the layout of a note: which line breaks only wrap a sentence, and where sentences, table
// cells, list items, paragraphs and sections begin. It reads nothing but that note.
// python/adapter/note_structure.py finds the same sentences and headings.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "task/notes/fact_place.hpp"
#include "task/notes/structure_rules.hpp"

namespace hippocrypt::notes {

/// Names the largest part of a note that begins with a sentence. A line that was not wrapped is an
/// item, also without a bullet.
enum class Opening : std::uint8_t { sentence, item, paragraph };

struct Sentence {
  TextPlace place;  ///< without outer white space, and without the bullet or number of its item
  Opening opens = Opening::sentence;
  TextPlace heading = {};  ///< governs the sentence, as "Denies:" does its list; it may be empty
  TextPlace section = {};  ///< the title of the sentence's section; it may be empty
  /// It says more about the item before it, as a further sentence of a list item, a sub-item or
  /// "Dose: 5 mg" does. A link reaches across its beginning.
  bool is_detail = false;
};

/// Returns the sentences in order. They hold all of the note but white space, list markers and
/// lines such as "-----".
std::vector<Sentence> find_structure(std::string_view note,
                                     StructureRules rules = StructureRules::newest);

/// Returns whether a cell of a table begins at `word`, which follows `before` in one sentence.
bool begins_cell(std::string_view note, TextPlace before, TextPlace word);

/// Returns the title of the section that holds a byte, in one line and without its colon.
std::string section_at(std::string_view note, const std::vector<Sentence>& sentences,
                       std::size_t byte);

/// Returns the parts of a place that lie in one item, or in one paragraph.
std::vector<TextPlace> divide_place(const std::vector<Sentence>& sentences, TextPlace place,
                                    Opening at);

}  // namespace hippocrypt::notes
