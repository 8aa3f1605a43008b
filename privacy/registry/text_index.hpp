#pragma once
// Which patient had which note, as keyed hashes (docs/explanation/cohorts.md). The ledger home
// keeps one index for each hospital's name, with or without an account, in
// readings/NAME/texts.index.

#include <compare>
#include <cstdint>
#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::privacy {

/// A text that this many patients of one export have is a stock phrase.
inline constexpr std::size_t stock_phrase_patients = 3;

/// Both hashes are those of TagKeys.
struct OwnedText {
  std::uint64_t text = 0, patient = 0;

  auto operator<=>(const OwnedText&) const = default;
};

struct TextOwners {
  std::span<const OwnedText> owners = {};  ///< is empty for an unknown text and for a stock phrase
  bool is_stock = false;
  bool is_shared = false;  ///< Two patients of one export had the text.
};

std::filesystem::path readings_folder(const std::filesystem::path& home, const std::string& name);
/// Returns the names under which runs have read notes, in alphabetical order.
std::vector<std::string> names_with_readings(const std::filesystem::path& home);

class TextIndex {
 public:
  TextIndex() = default;
  /// Indexes the notes of one export.
  explicit TextIndex(std::vector<OwnedText> texts);

  /// Returns an empty index if none is stored. Errors: io, limit_exceeded, malformed, unsupported.
  static Result<TextIndex> read(const std::filesystem::path& home, const std::string& name);
  /// Adds this index to the stored one; the caller holds the registry's lock. Errors: those of
  /// read().
  Status add_to(const std::filesystem::path& home, const std::string& name) const;

  TextOwners find(std::uint64_t text) const;
  /// Returns the distinctive texts that these patients had, and that no other patient had in the
  /// same export. `patients` must be ascending.
  std::vector<OwnedText> own_texts_of(std::span<const std::uint64_t> patients) const;
  /// Returns whether both have the same notes under the same IDs, beyond chance.
  bool has_patients_of(const TextIndex& other) const;
  /// Estimates the chance that a further patient's text is one of the known texts that are neither
  /// distinctive nor stock phrases. It is Good and Turing's estimate, from the texts that repeat.
  double chance_of_match() const;

 private:
  /// It is ascending. The patients of a text follow its marks, and a stock phrase has none.
  std::vector<OwnedText> entries_;
};

}  // namespace hippocrypt::privacy
