#pragma once
// Finds the identifiers of one text of a note in its other texts, where they may lack their cue:
// the 96 of "96 years old" in {"age":["96"]}.

#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "clinical/deidentify/document.hpp"

namespace hippocrypt::privacy {

class Quotations {
 public:
  /// Remembers an identifier of the note's text number `source`, and its telling parts.
  void add(std::size_t source, Category category, std::string_view value);

  /// Returns the places where text number `index` repeats an identifier of another text, whatever
  /// its case, punctuation and JSON escapes. They may overlap. The time is linear in the text.
  std::vector<Span> find(std::size_t index, std::string_view text) const;

 private:
  struct Value {
    Category category = Category::other;
    std::size_t source = 0;  ///< SIZE_MAX: several texts
  };

  void add_key(const std::string& key, Value value);
  void find_at(Document& document, std::size_t first, std::size_t index) const;

  std::unordered_map<std::string, Value> values_;
};

}  // namespace hippocrypt::privacy
