#pragma once
// How the readers recognise a model's suggestions that nobody has reviewed.

#include <algorithm>
#include <span>
#include <string>
#include <string_view>

#include "notes/note_report.hpp"

namespace hippocrypt::notes {

/// In doccano and brat, a text has a span or a label of this name until its annotator deletes it.
inline constexpr std::string_view unreviewed_mark = "UNREVIEWED_SUGGESTIONS";
/// In Label Studio, a task with this field counts only once it has an annotation.
inline constexpr const char* suggesting_model_field = "hippocrypt_model";

inline constexpr Finding unreviewed_suggestions{
    "unreviewed",
    "left out, as nobody has reviewed their suggestions (submit each in Label Studio, or delete "
    "its "
    "mark UNREVIEWED_SUGGESTIONS; see docs/how-to/annotation.md)",
    true};

/// An export may join several labels in one cell.
inline bool has_unreviewed_label(std::span<const std::string> labels) {
  return std::ranges::any_of(labels, [](const std::string& label) {
    return label.find(unreviewed_mark) != std::string::npos;
  });
}

}  // namespace hippocrypt::notes
