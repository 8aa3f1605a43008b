#pragma once
// Which patient had which note, as keyed hashes (docs/explanation/cohorts.md). The ledger home
// keeps one index for each hospital's name, with or without an account, in
// readings/NAME/texts.index.

#include <compare>
#include <cstdint>
#include <filesystem>
#include <functional>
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

  bool empty() const { return entries_.empty(); }
  TextOwners find(std::uint64_t text) const;
  /// Calls `visit` for each text that this index or the other has, with its owners in each.
  using Visit = std::function<void(TextOwners own, TextOwners other)>;
  void for_each_text_with(const TextIndex& other, const Visit& visit) const;
  /// Returns whether both have the same notes under the same IDs, beyond chance.
  bool has_patients_of(const TextIndex& other) const;

 private:
  /// It is ascending. A stock phrase has a mark in place of its patients.
  std::vector<OwnedText> entries_;
};

}  // namespace hippocrypt::privacy
