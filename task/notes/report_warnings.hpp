#pragma once
// What callers of read_notes derive from a report besides its summary.

#include <string>
#include <vector>

#include "hippocrypt/notice.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/read_options.hpp"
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

/// Returns both, the doubts that were no errors, and the losses, each behind the `name` of the
/// notes.
inline std::vector<Notice> reading_warnings(const NoteFileReport& report, const std::string& name) {
  const std::string prefix = name + ": ";
  const std::vector<std::string> losses = describe_losses(report);
  std::vector<Notice> warnings = case_warnings(report, name);
  for (Notice& notice : pair_notices(report, name)) warnings.push_back(std::move(notice));
  for (const auto& doubt : report.doubts)
    warnings.push_back(Notice::warning("notes_doubt", prefix + doubt));
  for (const auto& loss : losses)
    warnings.push_back(Notice::warning("notes_left_out", prefix + loss));
  if (auto dropped = dropped_marks_warning(report, name)) warnings.push_back(std::move(*dropped));
  return warnings;
}

/// Returns the findings that earlier releases read differently; empty if there are none.
inline std::string changes_of_reading(const NoteFileReport& report) {
  std::string text;
  for (const auto& [finding, count] : report.findings) {
    if (!finding.changes_reading) continue;
    text.append(text.empty() ? "" : "; ").append(finding.words).append(": ");
    text.append(std::to_string(count));
  }
  return text;
}

/// Returns the options with other markup and other rules, where those may give other notes. An
/// account may have been charged for the same notes in such a form.
inline std::vector<ReadOptions> other_ways_to_read(ReadOptions options,
                                                   const NoteFileReport& report) {
  const bool keeps = options.markup == "keep", may_differ = !changes_of_reading(report).empty();
  options.needs_patients = false;
  std::vector<ReadOptions> ways{options};
  if (keeps || may_differ) ways.emplace_back(options).markup = keeps ? "convert" : "keep";
  const bool is_annotated = !report.fields.label.empty() || report.format == NoteFormat::pubtator;
  if (may_differ || is_annotated || options.has_first_rules()) {
    for (ReadOptions way : std::vector{ways}) {
      way.rules = options.has_first_rules() ? "2" : "1";
      ways.push_back(std::move(way));
    }
  }
  ways.erase(ways.begin());
  return ways;
}

}  // namespace hippocrypt::notes
