#pragma once
// De-identifies a note file: JSON Lines line by line, in bounded memory, and other formats as the
// same lines.

#include <atomic>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <set>
#include <string>
#include <vector>

#include "app/common/progress_listener.hpp"
#include "privacy/deidentify/jsonl.hpp"

namespace hippocrypt::app {

struct DeidentifyJob {
  std::string input;                ///< the path, or the name of `pipe` in messages
  std::istream* pipe = nullptr;     ///< is read instead of the path
  privacy::ReplaceOptions replace;  ///< what takes an identifier's place
  std::vector<std::string> fields;  ///< searched besides the texts
  /// Receives each note as a line of JSON, with its report. Returning false ends the work.
  std::function<bool(const privacy::LineResult&)> write;
};

struct DeidentifyTotals {
  std::uint64_t notes = 0;
  privacy::IdentifierCounts identifiers;
  std::set<std::string> searched;  ///< those of the job's fields that a note has
  std::set<std::string> named;     ///< fields that were not searched and hold names
};

/// A regular file is read twice, first for the names of each patient; a pipe of JSON Lines once.
/// Errors: those of read_notes and of the lines, with file and line; not_found, io, cancelled.
Result<DeidentifyTotals> deidentify_file(const DeidentifyJob& job, ProgressListener& progress,
                                         const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
