#pragma once
// How the readers recognise a model's suggestions that nobody has reviewed.

#include <algorithm>
#include <span>
#include <string>
#include <string_view>

#include <optional>
#include "hippocrypt/notice.hpp"
#include "task/notes/note_report.hpp"

namespace hippocrypt::notes {

/// In doccano and brat, a text has a span or a label of this name until its annotator deletes it.
inline constexpr std::string_view unreviewed_mark = "UNREVIEWED_SUGGESTIONS";
/// In Label Studio, a task with this field counts only once it has an annotation.
inline constexpr const char* suggesting_model_field = "hippocrypt_model";

inline constexpr Finding unreviewed_suggestions{
    "unreviewed",
    "left out, as nobody has reviewed their suggestions (submit each in Label Studio, or delete "
    "its mark UNREVIEWED_SUGGESTIONS; see docs/how-to/annotation.md)",
    true};

inline constexpr Finding short_export{"short_export", "records in Label Studio's JSON-MIN or CSV"};

/// Counts a row of a label file that has the columns of such an export.
inline void count_short_export(std::span<const std::string> names, NoteFileReport& report) {
  if (std::ranges::count(names, "annotation_id") > 0 && std::ranges::count(names, "annotator") > 0)
    report.count(short_export);
}

/// Returns a warning if the notes or their labels are in a format that has no room for marks.
inline std::optional<Notice> dropped_marks_warning(const NoteFileReport& report,
                                                   const std::string& name) {
  const bool is_short = report.count_of(short_export.key) > 0;
  if (!is_short && report.format != NoteFormat::conll) return std::nullopt;
  return Notice::warning(
      "marks_dropped",
      name + (is_short ? ": Label Studio's JSON-MIN and CSV drop" : ": CoNLL drops") +
          " relations and the marks of a model's suggestions, so no privacy statement can count "
          "that model; if annotators saw suggestions, export the tasks as JSON");
}

/// An export may join several labels in one cell.
inline bool has_unreviewed_label(std::span<const std::string> labels) {
  return std::ranges::any_of(labels, [](const std::string& label) {
    return label.find(unreviewed_mark) != std::string::npos;
  });
}

}  // namespace hippocrypt::notes
