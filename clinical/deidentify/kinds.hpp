#pragma once
// Gives a category to each kind of a model or of annotated notes.

#include <map>
#include <set>
#include <span>
#include <string>

#include "clinical/deidentify/category.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::privacy {

/// Knows the categories' own names and the kinds of MEDDOCAN, i2b2, CoNLL and OntoNotes. Case and
/// punctuation do not count.
class KindCategories {
 public:
  /// Takes the user's KIND=CATEGORY and KIND=keep, which come first. Errors: invalid_config.
  static Result<KindCategories> parse(std::span<const std::string> choices);

  /// Returns nothing for a kind that stays in the text, and `other` for an unknown one.
  std::optional<Category> category(std::string_view kind) const;
  bool is_known(std::string_view kind) const;
  /// Errors: invalid_config (the user has named a kind that is not among these).
  Status check_choices(const std::set<std::string>& kinds) const;

 private:
  struct Choice {
    std::string kind;
    std::optional<Category> category;
  };
  std::map<std::string, Choice> choices_;
};

}  // namespace hippocrypt::privacy
