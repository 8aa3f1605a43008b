#pragma once
// The one way in which a collection of notes is de-identified, for files and for training alike:
// the names of each patient are learned from all texts, and then every text is masked.

#include <array>
#include <cstdint>
#include <functional>
#include <string>

#include "clinical/deidentify/replace.hpp"

namespace hippocrypt::privacy {

/// Counts what was replaced, by category, and what stayed unexplained.
struct IdentifierCounts {
  std::array<std::uint64_t, category_count> categories{};
  std::uint64_t residuals = 0;
  LanguageCounts languages = {};

  std::uint64_t sum() const;
};

/// Takes the texts of one note of a patient, and may change them.
using TextVisitor = std::function<Status(const std::string& patient_id, std::span<NoteText> texts)>;

/// Returns a visitor that learns names and changes nothing. The argument must outlive it.
TextVisitor name_learner(Deidentifier& deidentifier);
/// Returns a visitor that replaces identifiers and counts them. The arguments must outlive it.
TextVisitor identifier_replacer(Deidentifier& deidentifier, IdentifierCounts& counts);

/// Passes every note of a collection to the visitor, until that fails.
using TextTraversal = std::function<Status(const TextVisitor&)>;

/// Runs `learn` and then `replace`, which traverse the same texts. `learn` is empty where they can
/// be read only once; a name is then known from the text that reveals it onwards. Errors: those of
/// the traversals and of Deidentifier.
Result<IdentifierCounts> deidentify_texts(ReplaceOptions options, const TextTraversal& learn,
                                          const TextTraversal& replace);

}  // namespace hippocrypt::privacy
