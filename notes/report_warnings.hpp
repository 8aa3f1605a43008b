#pragma once
// What callers of read_notes derive from a report besides its summary.

#include <optional>
#include <string>
#include <vector>

#include "hippocrypt/notice.hpp"
#include "notes/note_report.hpp"
#include "notes/read_options.hpp"

namespace hippocrypt::notes {

/// Returns the doubts that were no errors, and the losses, each behind the `name` of the notes.
inline std::vector<Notice> reading_warnings(const NoteFileReport& report, const std::string& name) {
  const std::string prefix = name + ": ";
  const std::vector<std::string> losses = describe_losses(report);
  std::vector<Notice> warnings;
  warnings.reserve(report.doubts.size() + losses.size());
  for (const auto& doubt : report.doubts)
    warnings.push_back(Notice::warning("notes_doubt", prefix + doubt));
  for (const auto& loss : losses)
    warnings.push_back(Notice::warning("notes_left_out", prefix + loss));
  return warnings;
}

/// Returns the findings that releases up to 0.1 read differently; empty if there are none.
inline std::string changes_of_reading(const NoteFileReport& report) {
  std::string text;
  for (const auto& [finding, count] : report.findings) {
    if (!finding.changes_reading) continue;
    text.append(text.empty() ? "" : "; ").append(finding.words).append(": ");
    text.append(std::to_string(count));
  }
  return text;
}

/// Returns `options` with markup handled the other way, if that may give other notes. An account
/// may have been charged for the same notes in that form.
inline std::optional<ReadOptions> with_other_markup(ReadOptions options,
                                                    const NoteFileReport& report) {
  const bool keeps = options.markup == "keep";
  if (!keeps && changes_of_reading(report).empty()) return std::nullopt;
  options.markup = keeps ? "convert" : "keep";
  options.needs_patients = false;
  return options;
}

}  // namespace hippocrypt::notes
