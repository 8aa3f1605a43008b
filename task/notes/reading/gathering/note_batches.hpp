#pragma once
// The state of one reading in batches. Of the notes of earlier batches it keeps only hashes.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <unordered_map>
#include <vector>

#include "task/notes/note_stream.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"

namespace hippocrypt::notes {

struct NoteBatches {
  struct PatientTally {
    std::uint32_t notes = 0;
    GivenSplit given = GivenSplit::none;
    Split split = Split::train;
  };

  std::size_t batch_bytes;
  std::optional<FileTraits> assumed;  ///< If it is empty, the first batch decides.
  const std::atomic<bool>& stop;
  NoteStream::Visitor visit;  ///< may be empty

  FileTraits found = {};
  /// Says that the reading has stopped, because a note depends on one of another batch.
  bool needs_all_notes = false;
  /// Holds what has stopped a batch, without the place that the reader has added.
  std::optional<Error> failure = {};
  std::size_t held_bytes = 0, notes = 0, shared_ids = 0;
  std::vector<std::size_t> digests = {};  ///< of each batch so far
  std::optional<GatheredNotes> first = {};
  std::unordered_map<std::size_t, std::size_t> texts = {};  ///< by patient and note ID
  std::unordered_map<std::size_t, PatientTally> patients = {};

  bool has_begun() const { return first.has_value(); }
};

/// Reads as read_notes does, but a verbatim export may be empty. Once `batches` have begun, the
/// result has the report of all notes, and the notes of the first batch.
Result<NoteFile> read_in_batches(const std::filesystem::path& path, const ReadOptions& options,
                                 NoteBatches* batches);

}  // namespace hippocrypt::notes
