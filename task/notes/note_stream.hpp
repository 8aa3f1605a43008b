#pragma once
// Gives the notes of a file or a folder in batches, so that memory does not grow with their texts.

#include <atomic>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "task/notes/note_file.hpp"

namespace hippocrypt::notes {

/// Holds what only all records of a file show, and what changes each of its notes.
struct FileTraits {
  bool has_prose_for_patients = false, are_ids_numbers = false;
  bool has_patients = false, has_note_ids = false;
  bool repeats_plain_ids = false;  ///< A column such as "id" is then no ID of notes.

  bool operator==(const FileTraits&) const = default;
};

/// Gives the notes that read_notes gives, but neither counts patients nor holds any out. It reads a
/// large input again for each traversal. It holds all notes of a small input, a pipe or a health
/// format, and wherever one note depends on distant ones (docs/reference/notes.md).
class NoteStream {
 public:
  using Visitor = std::function<Status(std::span<const Note>)>;
  static constexpr std::size_t default_batch_bytes = std::size_t{4} << 20;

  explicit NoteStream(NoteFile held) : first_{std::move(held)} {}

  /// Reads and checks all notes. With options.is_verbatim, an export that holds nothing gives none.
  /// `stop` must outlive the stream. Errors: those of read_notes; cancelled; io (the input has
  /// changed).
  static Result<NoteStream> open(const std::filesystem::path& path, const ReadOptions& options,
                                 const std::atomic<bool>& stop,
                                 std::size_t batch_bytes = default_batch_bytes);

  const NoteFileReport& report() const { return first_.report; }
  std::span<const Note> first_batch() const { return first_.notes; }
  bool holds_all() const { return !traits_; }

  /// Visits no batch that differs from what open has read.
  /// Errors: those of `visit` and of open; io (the input has changed).
  Status for_each_batch(const Visitor& visit) const;

 private:
  NoteFile first_;
  std::optional<FileTraits> traits_;
  std::filesystem::path path_;
  ReadOptions options_;
  const std::atomic<bool>* stop_ = nullptr;
  std::size_t batch_bytes_ = 0;
  std::vector<std::size_t> digests_;
};

}  // namespace hippocrypt::notes
