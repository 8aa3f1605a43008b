#pragma once
// Notes from the files of a folder or an archive.

#include "task/notes/reading/containers/file_tree.hpp"

namespace hippocrypt::notes {

class NoteSource;

/// Reads single texts, texts with brat's annotations, or exports of one format. Errors: those of
/// read_notes.
Status read_folder_notes(FileTree tree, NoteSource& source);

}  // namespace hippocrypt::notes
