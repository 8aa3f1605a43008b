#pragma once
// De-identifies a note file: JSON Lines line by line, in bounded memory, and other formats as the
// same lines. RTF and HTML become plain text first, because markup would hide parts of names.

#include <atomic>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <set>
#include <string>
#include <vector>

#include "base/progress_listener.hpp"
#include "clinical/deidentify/jsonl.hpp"
#include "privacy/registry/registry_file.hpp"
#include "task/notes/origin_marks.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::app {

struct DeidentifyJob {
  std::string input;                ///< the path, or the name of `pipe` in messages
  std::istream* pipe = nullptr;     ///< is read instead of the path
  privacy::ReplaceOptions replace;  ///< what takes an identifier's place
  std::vector<std::string> fields;  ///< searched besides the texts
  /// Receives each note as a line of JSON, with its report. Returning false ends the work.
  std::function<bool(const privacy::LineResult&)> write;
  /// With any of these set, JSON Lines too are read as notes, and lose their other fields.
  notes::ReadOptions reading = {};
  notes::OriginMarks origins = {};  ///< Every note gets these, and the mark of its account.
  bool needs_english = false;  ///< A note in another language is refused before any is written.
};

struct DeidentifyTotals {
  std::uint64_t notes = 0;
  privacy::IdentifierCounts identifiers;
  std::set<std::string> searched;             ///< those of the job's fields that a note has
  std::set<std::string> named;                ///< IDs and labels that seem to hold names
  std::uint64_t from_rtf = 0, from_html = 0;  ///< texts that were converted
  std::set<std::string> removed;              ///< fields with offsets, where the text has changed
  std::uint64_t without_offsets = 0;          ///< notes that lost such a field
  std::optional<privacy::NotesMarker> account = {};  ///< that the notes belong to
};

/// The notes are read twice, first for the names of each patient, so a pipe is kept in memory.
/// Errors: those of read_notes and of the lines, with file and line; invalid_config (markup is
/// to be kept, another language), limit_exceeded (a pipe), not_found, io, cancelled.
Result<DeidentifyTotals> deidentify_file(const DeidentifyJob& job, ProgressListener& progress,
                                         const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
