#pragma once
// What callers of read_notes derive from a report besides its summary.

#include <fmt/ranges.h>

#include <string>
#include <vector>

#include "hippocrypt/notice.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/suggestions.hpp"

namespace hippocrypt::notes {

/// Returns the warnings about cases and their labels, each behind the `name` of the notes.
inline std::vector<Notice> case_warnings(const NoteFileReport& report, const std::string& name) {
  const std::string prefix = name + ": ";
  std::vector<Notice> warnings;
  warnings.reserve(report.cases.warnings.size());
  for (const auto& [code, text] : report.cases.warnings)
    warnings.push_back(Notice::warning(code, prefix + text));
  return warnings;
}

/// Returns the notices about inputs and their answers, each behind the `name` of the notes.
inline std::vector<Notice> pair_notices(const NoteFileReport& report, const std::string& name) {
  std::vector<Notice> notices = report.pairs.notices;
  for (Notice& notice : notices) notice.text.insert(0, name + ": ");
  return notices;
}

/// Returns one warning about all that was lost or left out, or none.
inline std::vector<Notice> loss_warnings(const NoteFileReport& report, const std::string& name) {
  const std::vector<std::string> losses = describe_losses(report);
  if (losses.empty()) return {};
  return {Notice::warning("notes_left_out", fmt::format("{}: {}", name, fmt::join(losses, "; ")))};
}

/// Returns all three, and the doubts that were no errors, each behind the `name` of the notes.
inline std::vector<Notice> reading_warnings(const NoteFileReport& report, const std::string& name) {
  const std::string prefix = name + ": ";
  std::vector<Notice> warnings = case_warnings(report, name);
  warnings.append_range(pair_notices(report, name));
  for (const auto& doubt : report.doubts)
    warnings.push_back(Notice::warning("notes_doubt", prefix + doubt));
  warnings.append_range(loss_warnings(report, name));
  if (auto dropped = dropped_marks_warning(report, name)) warnings.push_back(std::move(*dropped));
  return warnings;
}

/// Returns what reading has dropped and changed, for whoever prepares or starts a training run.
inline std::vector<Notice> losses_and_changes(const NoteFileReport& report,
                                              const std::string& name) {
  std::vector<Notice> notices = loss_warnings(report, name);
  std::string changes;
  for (const auto& [finding, count] : report.findings) {
    if ((finding.changes_reading || finding.differs_in_earlier_run) && !finding.is_loss)
      changes += fmt::format("{} {}: {}", changes.empty() ? ':' : ';', finding.words, count);
  }
  if (!changes.empty()) notices.push_back(Notice::info("notes_read", name + changes));
  return notices;
}

}  // namespace hippocrypt::notes
