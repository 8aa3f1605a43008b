#pragma once
// Decides which files of a folder or an archive hold its notes, and accounts for the others.

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "task/notes/reading/containers/file_tree.hpp"

namespace hippocrypt::notes {

class NoteSource;

struct FolderContents {
  enum class Kind : std::uint8_t { texts, annotated_texts, exports };

  Kind kind = Kind::texts;
  std::vector<std::size_t> files = {};  ///< positions in the tree; at least one
};

/// Unpacks the archives in `tree` unless single texts lie beside them. Errors: those of the tree;
/// malformed (no file with notes, texts beside exports, exports of two formats); unsupported (only
/// PDFs or the like).
Result<FolderContents> find_contents(FileTree& tree, NoteSource& source);

/// Returns what messages call a file: its path if that may be shown, or else its number, from 1.
std::filesystem::path name_in_messages(const NoteSource& source, std::string_view path,
                                       std::size_t number);

/// Returns "a.ann" for "a.txt".
std::string annotations_path(std::string_view text_path);

}  // namespace hippocrypt::notes
