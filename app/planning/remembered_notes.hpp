#pragma once
// What a ledger home remembers of the notes that earlier runs have read: hashes of whole notes, and
// where their exports were.

#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>
#include "app/planning/notes_source.hpp"

namespace hippocrypt::app {

struct RememberedNote {
  std::size_t text = 0;  ///< the position of the text that has the note
  std::string hospital;
};

/// Returns the texts that are a note, or have one between two punctuation marks or line breaks.
/// Stock phrases and very short notes do not count. Errors: those of the home's files.
Result<std::vector<RememberedNote>> find_remembered_notes(const std::filesystem::path& home,
                                                          std::span<const std::string> texts);

/// Returns the exports of recorded runs that are still where they were.
std::vector<NotesSource> earlier_exports(const std::filesystem::path& home);

}  // namespace hippocrypt::app
