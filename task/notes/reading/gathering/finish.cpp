// Completes the notes of a NoteSource once all are there.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>

#include "base/utf8.hpp"
#include "task/notes/reading/gathering/note_batches.hpp"
#include "task/notes/reading/gathering/note_rows.hpp"
#include "task/notes/reading/gathering/splits.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/reading/pair_notices.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding respelled_id_finding{
    "respelled_ids", "patient IDs written without leading zeros and spaces, in capitals", false,
    true};

void number_notes(std::vector<Note>& notes, const NumberedPatients& patients, bool has_note_ids) {
  std::vector<std::uint32_t> counts(patients.first_note.size());
  for (std::size_t i = 0; i < notes.size(); ++i) {
    const std::uint32_t number = ++counts[patients.of_note[i]];
    if (!notes[i].note_id.empty()) continue;
    notes[i].note_id = (has_note_ids ? "#" : "") + std::to_string(number);
  }
}

/// Returns whether `again` is `first` once more. A table may have a row for each label of a note,
/// so `first` gains the labels.
bool merge_duplicate(Note& first, Note& again) {
  const Annotations& own = first.known();
  const Annotations added = again.known();
  again.annotations = first.annotations;
  const bool has_same_facts = std::tie(own.has_facts, own.facts, own.wording) ==
                              std::tie(added.has_facts, added.facts, added.wording);
  if (!has_same_facts || first != again) return false;
  Annotations merged = own.mentions.empty() && own.labels.empty() ? added : own;
  for (const std::string& label : added.labels) {
    if (merged.labels.size() > max_case_labels) break;  // which keeps the time linear
    if (!std::ranges::contains(merged.labels, label)) merged.labels.push_back(label);
  }
  first.annotate(std::move(merged));
  again.annotations.reset();
  return true;
}

std::vector<std::uint32_t> first_with_same_id(const std::vector<Note>& notes,
                                              const NumberedPatients& patients) {
  return first_equals(
      notes.size(),
      [&](std::size_t i) {
        const std::hash<std::string> hash;
        return hash(notes[i].patient_id) * 31 + hash(notes[i].note_id);
      },
      [&](std::size_t a, std::size_t b) {
        return patients.of_note[a] == patients.of_note[b] && notes[a].note_id == notes[b].note_id;
      });
}

constexpr Finding shared_id_finding{
    "shared_ids", "notes with the patient and the ID of an earlier note, which were all kept",
    true};

std::size_t count_shared_ids(const std::vector<Note>& notes, const NumberedPatients& patients) {
  const std::vector<std::uint32_t> firsts = first_with_same_id(notes, patients);
  std::size_t shared = 0;
  for (std::size_t i = 0; i < notes.size(); ++i) {
    if (firsts[i] != i && !notes[i].note_id.empty()) ++shared;
  }
  return shared;
}

}  // namespace

Status drop_repeated(GatheredNotes& gathered, NumberedPatients& patients, NoteFileReport& report) {
  std::vector<Note>& notes = gathered.notes;
  const std::vector<std::uint32_t> firsts = first_with_same_id(notes, patients);
  const bool has_fields =
      report.format <= NoteFormat::table || report.format == NoteFormat::workbook;
  for (std::size_t i = 0; i < notes.size(); ++i) {
    if (firsts[i] == i) continue;
    --patients.note_count[patients.of_note[i]];
    if (merge_duplicate(notes[firsts[i]], notes[i])) continue;
    std::string detail =
        "the patient already has another note with this id in " + gathered.place(firsts[i], i);
    if (has_fields) {
      detail += "; if these rows are parts of one note, name the field that numbers them with " +
                how_to_set("line", "NAME");
    }
    return gathered.at(i, {Errc::malformed, detail});
  }
  report.repeated += gathered.filter([&](std::size_t i) { return firsts[i] == i; });
  return {};
}

void name_notes_by_place(GatheredNotes& gathered, bool has_note_ids) {
  for (std::size_t i = 0; i < gathered.notes.size(); ++i) {
    std::string& id = gathered.notes[i].note_id;
    if (!id.empty()) continue;
    const NoteOrigin& origin = gathered.origins[i];
    id = gathered.paths[origin.file];
    if (!id.empty() && origin.line == 0) continue;
    id += !id.empty() ? ":" : has_note_ids ? "#" : "";
    id += std::to_string(origin.row > 0 ? origin.row : origin.record + 1);
  }
}

void count_notes_of_patients(std::vector<std::uint32_t> counts, NoteFileReport& report) {
  const auto middle = counts.begin() + static_cast<std::ptrdiff_t>((counts.size() - 1) / 2);
  std::ranges::nth_element(counts, middle);
  report.median_notes = *middle;
  report.most_notes = std::ranges::max(counts);
}

Error NoteSource::no_notes() {
  NoteFileReport counted = report;
  null_markers_.add_to(counted);
  std::vector<std::string> reasons = describe_losses(counted);
  is_empty = reasons.empty();
  if (!report.ignored_files.empty()) {
    reasons.push_back(fmt::format("files without notes: {}", report.ignored_files.size()));
  }
  if (!reasons.empty()) {
    reasons.append_range(counted.remarks);
  } else if (!catalogue.used().text.empty()) {
    reasons.emplace_back("there is a header, but no row below it");
  } else if (report.format == NoteFormat::folder) {
    reasons.emplace_back("it holds no files, or only hidden ones");
  } else {
    reasons.emplace_back(report.lines == report.blank_lines ? "the file is empty"
                                                            : "no record in it is a note");
  }
  return in_file(path, {Errc::malformed, fmt::format("no notes; {}", fmt::join(reasons, "; "))});
}

Status NoteSource::name_used_fields() {
  name_fields({.label = clinical->own_label_names()});
  name_fields(catalogue.used());
  name_fields(report.fields);
  name_fields(side_names_);
  report.fields = named_fields_;
  if (catalogue.used().text.empty()) return {};  // no reader had fields to choose
  HIPPOCRYPT_TRY_VOID(in_file(path, catalogue.check_given(report.fields)));
  for (std::string& name : catalogue.ignored()) {
    if (report.fields.note.empty() && catalogue.role_of(name) == FieldRole::line) {
      report.remarks.push_back(
          fmt::format("each row is a note; if '{}' numbers the rows of longer notes, name the "
                      "field with their ID with {}",
                      shown(name), how_to_set("note", "NAME")));
    }
    if (name == report.fields.label || name == report.fields.note) continue;
    report.ignored.push_back(std::move(name));
  }
  return {};
}

Status NoteSource::settle_ids(bool holds_prose, bool are_numbers) {
  if (holds_prose) {
    for (Note& note : gathered_.notes) std::string{}.swap(note.patient_id);
    return {};
  }
  if (unfit_patient_) return *unfit_patient_;
  const bool are_same = options().similar_ids == "same";
  for (Note& note : gathered_.notes) {
    if (are_numbers) note.patient_id = plain_id(note.patient_id);
    if (!are_same) continue;
    std::string id = canonical_id(note.patient_id, keeps_case());
    if (id != note.patient_id) report.count(respelled_id_finding);
    note.patient_id = std::move(id);
  }
  return {};
}

Status NoteSource::finish_rows() {
  HIPPOCRYPT_TRY_VOID(join_rows(gathered_, report));
  std::vector<bool> has_text(gathered_.notes.size(), true);
  for (std::size_t i = 0; i < gathered_.notes.size(); ++i) {
    if (!gathered_.origins[i].is_row) continue;
    std::string& text = gathered_.notes[i].text;
    const std::string_view trimmed = without_outer_spaces(text);
    const bool is_trimmed = gathered_.origins[i].is_cell && !options().is_verbatim;
    if (is_trimmed && trimmed.size() < text.size()) text = std::string{trimmed};
    const Result<bool> is_note = finish_text(gathered_.notes[i]);
    if (!is_note) return gathered_.at(i, is_note.error());
    has_text[i] = is_note.value();
    if (text.size() <= max_note_line_bytes) continue;
    return gathered_.at(i, {Errc::limit_exceeded,
                            fmt::format("the rows of this note have more than {} MiB; check that "
                                        "its ID belongs to one note only",
                                        max_note_line_bytes >> 20)});
  }
  gathered_.filter([&](std::size_t i) { return has_text[i]; });
  return {};
}

Status NoteSource::settle_notes(bool holds_prose, bool are_numbers) {
  HIPPOCRYPT_TRY_VOID(settle_ids(holds_prose, are_numbers));
  HIPPOCRYPT_TRY_VOID(finish_rows());
  clinical->settle_annotations(gathered_);
  return {};
}

Status NoteSource::settle_patients() {
  const auto has_patient = [](const Note& note) { return !note.patient_id.empty(); };
  report.has_patients = std::ranges::any_of(gathered_.notes, has_patient);
  const bool is_verbatim = options().is_verbatim;
  if (report.has_patients) {
    report.without_patient += gathered_.filter(
        [&](std::size_t i) { return is_verbatim || has_patient(gathered_.notes[i]); });
  }
  HIPPOCRYPT_TRY_VOID(explain_patients());
  if (!report.has_patients && !is_verbatim) make_up_patients(gathered_, options().pairs, report);
  return {};
}

Status NoteSource::explain_patients() {
  if (report.has_patients) {
    if (report.fields.patient.empty()) report.fields.patient = "folder";
    return {};
  }
  evidence_.explain_absence(gathered_, options(), report);
  if (!catalogue.used().patient.empty()) report.ignored.push_back(report.fields.patient);
  report.fields.patient.clear();
  if (pattern_) {
    return in_file(path, {Errc::invalid_config,
                          "the setting 'patient_pattern' needs the patient's field; name it "
                          "with " +
                              how_to_set("patient", "NAME")});
  }
  return {};
}

Status NoteSource::doubt_patients(const NumberedPatients& patients) {
  if (report.has_patients) {
    evidence_.doubt(gathered_, patients, options(), report);
    if (options().similar_ids.empty()) doubt_similar_ids(gathered_, patients, keeps_case(), report);
  }
  if (options().needs_patients && !report.doubts.empty()) {
    return in_file(path, {Errc::invalid_config, report.doubts.front()});
  }
  return {};
}

Status NoteSource::group() {
  NumberedPatients patients{gathered_.notes};
  HIPPOCRYPT_TRY_VOID(doubt_patients(patients));
  HIPPOCRYPT_TRY_VOID(assign_splits(gathered_, patients, report));
  number_notes(gathered_.notes, patients,
               !report.fields.note.empty() && report.format != NoteFormat::folder);
  HIPPOCRYPT_TRY_VOID(drop_repeated(gathered_, patients, report));
  count_notes_of_patients(std::move(patients.note_count), report);
  return {};
}

void NoteSource::report_shared_ids(bool drops_plain_ids, std::size_t shared) {
  if (drops_plain_ids && report.fields.note == side_names_.note)
    report.ignored.push_back(std::exchange(report.fields.note, {}));
  report.count(shared_id_finding, shared);
}

Status NoteSource::group_verbatim() {
  std::vector<Note>& notes = gathered_.notes;
  NumberedPatients patients{notes};
  if (std::ranges::find(notes, "", &Note::patient_id) == notes.end()) {
    HIPPOCRYPT_TRY_VOID(doubt_patients(patients));
  }
  // No guarantee rests on the splits here, so a patient may be in both.
  if (!assign_splits(gathered_, patients, report)) {
    for (std::size_t i = 0; i < notes.size(); ++i) {
      notes[i].split =
          gathered_.origins[i].split > GivenSplit::train ? Split::heldout : Split::train;
    }
  }
  // A column whose values repeat is no ID of notes after all.
  const bool drops_ids = !side_names_.note.empty() && count_shared_ids(notes, patients) > 0;
  for (std::size_t i = 0; i < notes.size() && drops_ids; ++i) {
    if (gathered_.origins[i].has_plain_id) notes[i].note_id.clear();
  }
  report_shared_ids(drops_ids, count_shared_ids(notes, patients));
  name_notes_by_place(gathered_, !report.fields.note.empty());
  count_notes_of_patients(std::move(patients.note_count), report);
  return {};
}

/// Notes are chosen only now, so that no choice changes an ID or a split.
Status NoteSource::settle_cases() {
  HIPPOCRYPT_TRY_VOID(in_file(path, clinical->check_cases()));
  HIPPOCRYPT_TRY_VOID(clinical->settle_cases(gathered_));
  if (options().where.empty()) return {};
  NumberedPatients patients{gathered_.notes};
  report.train_patients = report.heldout_patients = 0;
  for (const std::uint32_t first : patients.first_note)
    ++(gathered_.notes[first].split == Split::train ? report.train_patients
                                                    : report.heldout_patients);
  if (!gathered_.notes.empty()) {
    count_notes_of_patients(std::move(patients.note_count), report);
  } else if (!options().is_verbatim) {
    return in_file(path, {Errc::invalid_config, std::string{no_chosen_note}});
  }
  return {};
}

Result<NoteFile> NoteSource::finished_file(std::size_t notes) {
  HIPPOCRYPT_TRY_VOID(in_file(path, side_fields.check_kept(report)));
  report.notes = notes;
  report.pairs = catalogue.pair_fields();
  report.pairs.notices = notices_about_pairs(report, options());
  clinical->finish_cases();
  return NoteFile{std::move(gathered_.notes), std::move(report)};
}

Result<NoteFile> NoteSource::finish() {
  if (!option_status_) return in_file(path, option_status_.error());
  if (missing_answer_ && catalogue.used().text.empty()) return *missing_answer_;
  if (batches != nullptr && batches->has_begun()) return finish_batches();
  HIPPOCRYPT_TRY_VOID(clinical->hand_over());
  gathered_.close();
  HIPPOCRYPT_TRY_VOID(settle_notes(evidence_.holds_prose(), are_ids_numbers_));
  HIPPOCRYPT_TRY_VOID(in_file(path, clinical->finish_annotations()));
  if (gathered_.notes.empty()) return no_notes();
  report.found_notes = gathered_.notes.size();
  HIPPOCRYPT_TRY_VOID(name_used_fields());
  HIPPOCRYPT_TRY_VOID(in_file(path, choose_heldout(gathered_, options().heldout, report)));
  null_markers_.add_to(report);
  HIPPOCRYPT_TRY_VOID(settle_patients());
  HIPPOCRYPT_TRY_VOID(options().is_verbatim ? group_verbatim() : group());
  HIPPOCRYPT_TRY_VOID(settle_cases());
  if (keeps_texts) count_lost_characters(gathered_.notes, report);
  return finished_file(gathered_.notes.size());
}

}  // namespace hippocrypt::notes
