#include "clinical/review/review_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/text_table.hpp"
#include "clinical/registry/reviewed_labels.hpp"
#include "task/notes/origin_marks.hpp"

namespace hippocrypt::app {
namespace {

/// A blank is unknown, and "[]" says that no value applies.
std::string decision_cell(const ReviewField& field, const ReviewCase& one) {
  const auto found = one.decisions.find(field.name);
  if (found == one.decisions.end() || found->second.empty()) return {};
  const std::string& first = found->second.front();
  if (first == value_not_stated) return {};
  if (first == value_not_listed) return field.multi_label ? "[]" : "";
  return field.multi_label || first.starts_with('[') ? nlohmann::json(found->second).dump() : first;
}

std::string note_ids_cell(const ReviewCase& one) {
  std::string ids;
  for (const QueuedNote& note : one.notes) ids += (ids.empty() ? "" : "; ") + note.note;
  return ids;
}

/// Names the earlier texts too, so that the row also fits an earlier export.
std::string digests_cell(const ReviewCase& one) {
  std::vector<std::string> digests;
  for (const QueuedNote& note : one.notes) digests.push_back(note.digest);
  for (const Decision& decision : one.history) {
    for (const std::string& digest : decision.digests) {
      if (!decision.is_of_part && std::ranges::count(digests, digest) == 0)
        digests.push_back(digest);
    }
  }
  return fmt::to_string(fmt::join(digests, " "));
}

/// Returns the marks of the models whose suggestions the reviewers have seen.
std::string marks_cell(const StoreDescription& about, std::span<const Decision> decisions) {
  std::set<std::string> models;
  for (const Decision& decision : decisions) models.insert(decision.model);
  notes::OriginMarks marks;
  for (const auto& [model, text] : about.marks) {
    if (models.contains(model)) notes::find_origin_marks(text, marks);
  }
  return notes::joined_marks(marks);
}

std::string review_line(const std::vector<std::string>& cells) {
  std::string line;
  for (const std::string& cell : cells) line += csv_text_cell(cell) + ',';
  line.back() = '\n';
  return line;
}

}  // namespace

Result<std::string> review_table(ReviewQueue& queue) {
  const std::vector<ReviewField> fields = queue.fields();
  std::string table = fmt::format("{},patient,case,note", notes::review_column);
  for (const ReviewField& field : fields) table += ',' + csv_text_cell(field.name);
  table += fmt::format(",{},{}\n", notes::reviewed_notes_column, notes::origin_field);
  HIPPOCRYPT_TRY_VOID(queue.for_each(ReviewQueue::Part::decided, [&](const ReviewCase& one) {
    const char* const reason = one.is_check ? "check" : "doubtful";
    std::vector<std::string> cells{one.changed.empty() ? reason : "changed", one.patient,
                                   one.case_id, note_ids_cell(one)};
    for (const ReviewField& field : fields) cells.push_back(decision_cell(field, one));
    cells.insert(cells.end(), {digests_cell(one), marks_cell(queue.about(), one.history)});
    table += review_line(cells);
  }));
  return table;
}

Result<std::string> decision_history(ReviewQueue& queue) {
  std::string table = review_line({"time", "reviewer", "source", "patient", "case", "note", "field",
                                   "value", "text_digests", notes::origin_field});
  HIPPOCRYPT_TRY_VOID(queue.for_each_decision([&](const Decision& decision, const ReviewCase& one) {
    table += review_line({decision.time, decision.reviewer, decision.source, one.patient,
                          one.case_id, note_ids_cell(one), decision.field,
                          fmt::to_string(fmt::join(decision.values, "; ")),
                          fmt::to_string(fmt::join(decision.digests, " ")),
                          marks_cell(queue.about(), {&decision, 1})});
  }));
  return table;
}

}  // namespace hippocrypt::app
