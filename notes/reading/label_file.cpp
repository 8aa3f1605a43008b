#include "notes/reading/label_file.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <unordered_map>

#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "notes/reading/annotations/label_fields.hpp"
#include "notes/reading/field_names.hpp"
#include "notes/reading/fields.hpp"
#include "notes/reading/gathering/null_markers.hpp"
#include "notes/reading/option_help.hpp"
#include "notes/reading/patient_id.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding notes_without_row{
    "without_label_row", "notes without labels, as the label file has no row for them", true};
constexpr Finding rows_without_note{"unused_label_rows", "rows of the label file without a note"};

int rank_patient_column(std::string_view name) {
  const IdNameRank rank = rank_id_name(name);
  if (rank.kind > IdName::personal) return 0;
  return 1000 - 100 * static_cast<int>(rank.kind) - rank.place;
}

int rank_note_column(std::string_view name) {
  if (FieldFinder{}.role_of(name) != FieldRole::note || simplified(name) == "orderid") return 0;
  return simplified(name) == "rowid" ? 1 : 2;
}

int rank_label_column(std::string_view name) {
  return FieldFinder{}.role_of(name) == FieldRole::label ? 100 : rank_label_name(name);
}

/// Returns the column that is named as the notes' field is, or else one with a usual name.
std::optional<std::size_t> id_column(std::span<const std::string> names, const std::string& given,
                                     int (*rank)(std::string_view)) {
  if (is_switched_off(given)) return {};
  const auto place = given.empty() ? std::nullopt : place_of_field(names, given);
  return place ? place : best_name(names, rank);
}

std::string id_in_cell(std::string_view cell) {
  return is_null_marker(cell, ValueKind::id) ? "" : std::string{without_outer_spaces(cell)};
}

void replace_labels(Note& note, std::vector<std::string> labels) {
  Annotations known = note.known();
  known.labels = std::move(labels);
  note.annotate(std::move(known));
}

/// Holds the labels of all rows with one key.
struct LabelGroup {
  std::vector<std::string> labels;
  std::size_t rows = 0;
  bool has_note = false;

  void add(std::span<const std::string> more) {
    ++rows;
    for (const std::string& label : more) {
      const bool is_new = std::ranges::find(labels, label) == labels.end();
      if (is_new && labels.size() < max_mention_parts) labels.push_back(label);
    }
  }
};

}  // namespace

Status LabelFile::choose_columns(std::span<const std::string> names) {
  last_names_.assign(names.begin(), names.end());
  // The labels' own column names nobody, even if it is called patient_outcome.
  std::vector<std::string> others = last_names_;
  label_ = options_.label.empty() ? std::nullopt : place_of_field(names, options_.label);
  if (label_) others[*label_].clear();
  patient_ = id_column(others, options_.patient, rank_patient_column);
  if (patient_) patient_column_ = std::exchange(others[*patient_], {});
  note_ = id_column(others, options_.note, rank_note_column);
  if (note_) note_column_ = std::exchange(others[*note_], {});
  if (!patient_ && !note_) {
    note_ = best_name(others, rank_plain_id_name);
    if (!note_) {
      return Error{Errc::invalid_config,
                   "no column names the patient or the note; call it patient_id or note_id"};
    }
    plain_column_ = std::exchange(others[*note_], {});
  }
  if (options_.label.empty()) {
    const auto rank_any = [](std::string_view name) { return name.empty() ? 0 : 1; };
    label_ = best_name(others, rank_any);
    if (!label_) label_ = best_name(others, rank_label_column);
    // JSON objects may differ in their fields, and a missing label must not be guessed.
    if (label_ && !label_column_.empty() && names[*label_] != label_column_) {
      others.push_back(label_column_);
      label_.reset();
    }
    std::erase(others, "");
    if (!label_ && !others.empty()) {
      return Error{Errc::invalid_config,
                   fmt::format("the labels may be in the columns {}; name one with {}",
                               list_names(others), how_to_set("label", shown(others.front())))};
    }
  }
  if (label_) label_column_ = names[*label_];
  return {};
}

Status LabelFile::add(std::span<const std::string> names, std::span<const std::string> values,
                      NoteFileReport& report) {
  if (rows_.size() == max_notes) {
    return Error{Errc::limit_exceeded, fmt::format("more than {} rows; split the file", max_notes)};
  }
  if (!std::ranges::equal(names, last_names_)) HIPPOCRYPT_TRY_VOID(choose_columns(names));
  Row& row = rows_.emplace_back();
  if (patient_) row.patient = id_in_cell(values[*patient_]);
  if (note_) row.note = id_in_cell(values[*note_]);
  if (label_) row.labels = labels_in_cell(values[*label_], options_, report);
  return {};
}

Result<LabelFile::Join> LabelFile::choose_join(const NoteFileReport& report) const {
  const auto refuse = [](std::string detail) {
    return Error{Errc::invalid_config, std::move(detail)};
  };
  if (rows_.empty()) return refuse("no labels; it needs a row of column names and rows below it");
  if (label_column_.empty()) {
    return refuse(fmt::format("there is no column {}; the columns are {}",
                              options_.label.empty() ? "of labels" : shown(options_.label),
                              list_names(last_names_)));
  }
  const bool is_folder = report.format == NoteFormat::folder;
  const bool has_ids = is_folder || !report.fields.note.empty();
  if (has_plain_ids()) {
    const std::string name = simplified(plain_column_);
    const bool is_note =
        name == simplified(report.fields.note) || (is_folder && name.starts_with("file"));
    if (is_note || (has_ids && !report.has_patients)) return Join{.by_note = true};
    if (report.has_patients && !has_ids) return Join{.by_patient = true};
    return refuse(fmt::format(
        "it is unclear what the column '{}' names; give it the name of the notes' field for the "
        "patient or the note",
        shown(plain_column_)));
  }
  if (!note_column_.empty() && !has_ids) {
    return refuse(fmt::format(
        "the column '{}' names notes, but the notes have no IDs; name their field, or \"none\" to "
        "label patients, with {}",
        shown(note_column_), how_to_set("note", "NAME")));
  }
  if (note_column_.empty() && !report.has_patients) {
    return refuse("it labels patients, but the notes name none; name their field with " +
                  how_to_set("patient", "NAME"));
  }
  return Join{!patient_column_.empty() && report.has_patients, !note_column_.empty()};
}

Status LabelFile::apply(NoteFile& file) const {
  NoteFileReport& report = file.report;
  HIPPOCRYPT_TRY(const Join join, choose_join(report));
  const auto key_of = [&](std::string_view patient, std::string_view note) {
    std::string key = join.by_patient ? plain_id(patient) : "";
    if ((join.by_patient && key.empty()) || (join.by_note && note.empty())) return std::string{};
    if (options_.similar_ids == "same") key = canonical_id(key, report.format == NoteFormat::fhir);
    return key + '\n' + (join.by_note ? plain_id(note) : "");
  };
  // Only a column that is named like the notes' field holds the same long form of the ID.
  const bool has_pattern = !options_.patient_pattern.empty() &&
                           simplified(patient_column_) == simplified(report.fields.patient);
  const RE2 pattern{options_.patient_pattern, RE2::Quiet};
  std::unordered_map<std::string, LabelGroup> groups;
  for (const Row& row : rows_) {
    std::string_view patient = has_plain_ids() ? row.note : row.patient;
    if (has_pattern) patient = id_by_pattern(pattern, patient).value_or(patient);
    groups[key_of(patient, row.note)].add(row.labels);
  }
  const auto group_of = [&](const Note& note, const std::string& id) -> LabelGroup* {
    const auto found = groups.find(key_of(note.patient_id, id));
    return found == groups.end() || found->first.empty() ? nullptr : &found->second;
  };
  std::size_t without_row = 0, used_rows = 0;
  for (Note& note : file.notes) {
    LabelGroup* group = group_of(note, note.note_id);
    if (report.format == NoteFormat::folder) {
      const std::filesystem::path path{note.note_id};
      if (group == nullptr) group = group_of(note, path.filename().string());
      if (group == nullptr) group = group_of(note, path.stem().string());
    }
    replace_labels(note, group == nullptr ? std::vector<std::string>{} : group->labels);
    if (group == nullptr) ++without_row;
    if (group != nullptr && !std::exchange(group->has_note, true)) used_rows += group->rows;
  }
  const char* by = !join.by_note ? "patient" : join.by_patient ? "patient and note" : "note";
  if (used_rows == 0) {
    return Error{Errc::invalid_config,
                 fmt::format("none of its {} rows has the {} of a note; check that both files "
                             "spell IDs alike, and see the options --patient, --note, "
                             "--patient-pattern and --similar-ids",
                             rows_.size(), join.by_note ? fmt::format("{} ID", by) : by)};
  }
  report.count(notes_without_row, without_row);
  report.count(rows_without_note, rows_.size() - used_rows);
  report.remarks.push_back(fmt::format(
      "labels come from the label file, matched by {}{}", by,
      report.fields.label.empty() ? "" : ", and not from '" + shown(report.fields.label) + "'"));
  report.fields.label = label_column_;
  return {};
}

}  // namespace hippocrypt::notes
