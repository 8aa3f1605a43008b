#include "task/notes/reading/gathering/patient_doubts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/gathering/null_markers.hpp"
#include "task/notes/reading/option_help.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding new_patient_name_finding{
    "patient_by_pattern", "notes whose patient's field was recognised by the parts of its name",
    false, true};
constexpr Finding prose_field_finding{
    "prose_as_patient", "notes with prose in a field that is named like a patient", false, true};

/// Returns whether these are the fields that `notes convert` writes once the patient is settled.
bool are_own_names(const std::vector<std::string>& names) {
  constexpr std::string_view own[] = {"patient_id", "note_id", "speciality", "split"};
  return names.size() > std::size(own) && std::equal(std::begin(own), std::end(own), names.begin());
}

bool names_a_file(const std::string& field) {
  return simplified(field).contains("file") || simplified(field).contains("barcode");
}

std::string pattern_advice(const std::string& field) {
  return fmt::format("if only a part of '{}' is the patient's ID, such as all before a dot, add {}",
                     shown(field), how_to_set("patient_pattern", "^[^.]+"));
}

/// Returns where two notes are, as a doubt may say it: without the name of a file in a folder.
std::string lines_of_two(const GatheredNotes& gathered, std::size_t a, std::size_t b) {
  const NoteOrigin &first = gathered.origins[a], &second = gathered.origins[b];
  if (gathered.files.size() > 1 || first.line == 0 || first.line == second.line) return {};
  return fmt::format(", as in lines {} and {}", first.line, second.line);
}

}  // namespace

std::size_t ShapeCounts::from(ValueShape shape) const {
  return std::accumulate(counts_.begin() + static_cast<std::ptrdiff_t>(shape), counts_.end(),
                         std::size_t{0});
}

void PatientEvidence::find_rivals(const std::vector<std::string>& names, const FieldChoice& choice,
                                  FieldCatalogue& catalogue) {
  constexpr std::size_t most_rivals = 8;
  last_names_ = names;
  last_places_.clear();
  has_own_names_ &= are_own_names(names);
  is_named_ = !catalogue.finder().names().patient.empty();
  if (const auto place = choice[FieldRole::patient]) {
    if (field_.empty()) {
      field_ = names[*place];
      kind_ = catalogue.id_kind_of(field_);
    }
    if (simplified(names[*place]) != simplified(field_)) second_field_ = names[*place];
  }
  std::vector<std::pair<IdName, std::size_t>> watched;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (choice.uses(i) || !catalogue.is_watched(names[i])) continue;
    watched.emplace_back(catalogue.id_kind_of(names[i]), i);
  }
  std::ranges::sort(watched);
  for (const auto& [kind, place] : watched) {
    const auto rival = static_cast<std::size_t>(
        std::ranges::find(rivals_, names[place], &Rival::name) - rivals_.begin());
    if (rival == most_rivals) continue;
    if (rival == rivals_.size()) rivals_.push_back({names[place], kind});
    last_places_.emplace_back(place, rival);
  }
}

void PatientEvidence::add(const std::vector<std::string>& names,
                          const std::vector<std::string>& values, const FieldChoice& choice,
                          std::string_view patient, std::uint32_t record,
                          FieldCatalogue& catalogue) {
  if (names != last_names_) find_rivals(names, choice, catalogue);
  if (!is_named_ && !patient.empty()) shapes_.add(patient);
  for (const auto& [place, index] : last_places_) {
    if (place >= values.size() || is_sample_) continue;
    const std::string_view value = without_outer_spaces(values[place]);
    if (value.empty() || is_null_marker(value, ValueKind::id) || is_placeholder_id(value)) continue;
    Rival& rival = rivals_[index];
    rival.shapes.add(value);
    rival.hashes.resize(record + std::size_t{1});
    rival.hashes.back() = std::hash<std::string>{}(plain_id(value)) | std::uint64_t{1} << 63;
  }
}

bool PatientEvidence::holds_prose() const {
  if (!has_weak_name() || !second_field_.empty()) return false;
  // A field "patient" may hold names, which look like the shortest subject lines.
  const bool is_subject = simplified(field_) == "subject";
  const std::size_t prose = shapes_.from(is_subject ? ValueShape::words : ValueShape::sentence);
  return prose > 0 && 2 * prose >= shapes_.all();
}

/// A tenth of the notes repeat a value, and the values are too many to be categories.
bool PatientEvidence::Grouping::repeats() const {
  constexpr std::size_t fewest_notes = 6, most_notes_of_value = 50, many_values = 100;
  return notes >= fewest_notes && values >= 2 && 10 * values <= 9 * notes &&
         (values * most_notes_of_value >= notes || values >= many_values);
}

PatientEvidence::Grouping PatientEvidence::group_by(const Rival& rival,
                                                    const GatheredNotes& gathered) {
  const auto hash = [&](std::size_t i) {
    const std::size_t record = gathered.origins[i].record;
    return record < rival.hashes.size() ? rival.hashes[record] : 0;
  };
  const std::vector<std::uint32_t> firsts =
      first_equals(gathered.notes.size(), hash,
                   [&](std::size_t a, std::size_t b) { return hash(a) == hash(b); });
  Grouping grouping;
  for (std::size_t i = 0; i < firsts.size(); ++i) {
    if (hash(i) == 0) continue;
    ++grouping.notes;
    if (firsts[i] == i) ++grouping.values;
    if (!grouping.shared && gathered.notes[i].patient_id != gathered.notes[firsts[i]].patient_id) {
      grouping.shared = {firsts[i], i};
    }
  }
  return grouping;
}

void PatientEvidence::explain_absence(const GatheredNotes& gathered, const ReadOptions& options,
                                      NoteFileReport& report) const {
  std::vector<std::string> candidates;
  for (const Rival& rival : rivals_) {
    if (!rival.shapes.are_mostly_codes() && !simplified(rival.name).ends_with("name")) continue;
    if (rival.kind <= IdName::personal || group_by(rival, gathered).repeats()) {
      candidates.push_back(rival.name);
    }
  }
  const std::string proposal = candidates.empty() ? "NAME" : shown(candidates.front());
  const std::string& field = report.fields.patient;
  if (holds_prose()) {
    report.count(prose_field_finding, shapes_.all());
    report.remarks.push_back(
        fmt::format("'{}' holds prose rather than IDs, so it is not taken for the patient; name "
                    "the patient's field with {}",
                    shown(field_), how_to_set("patient", proposal)));
  } else if (!field.empty() && !is_switched_off(options.patient) &&
             (is_named_ || simplified(field) != "subject")) {
    report.doubts.push_back(
        fmt::format("'{}' is empty or a null marker in every note; name the patient's field with "
                    "{}, where \"none\" says that there is none",
                    shown(field), how_to_set("patient", proposal)));
  }
  if (candidates.empty()) return;
  report.remarks.push_back(fmt::format("fields that may name the patient: {}; choose one with {}",
                                       list_names(candidates), how_to_set("patient", proposal)));
  if (names_a_file(candidates.front()))
    report.remarks.push_back(pattern_advice(candidates.front()));
}

std::string PatientEvidence::name_the_field() const {
  std::vector<std::string> names{field_};
  for (const Rival& rival : rivals_) names.push_back(rival.name);
  return fmt::format("; name the patient's field (candidates: {}) with {}", list_names(names),
                     how_to_set("patient", names.size() == 1 ? shown(field_) : "NAME"));
}

void PatientEvidence::doubt_rivals(const GatheredNotes& gathered, const NumberedPatients& patients,
                                   NoteFileReport& report) const {
  const bool are_all_single = patients.first_note.size() == gathered.notes.size();
  for (const Rival& rival : rivals_) {
    const bool names_patient = rival.kind <= IdName::weak;
    if (!names_patient && !are_all_single) continue;
    // Patients share names and subject lines.
    if (rival.kind >= IdName::weak && !rival.shapes.are_mostly_codes()) continue;
    const Grouping grouping = group_by(rival, gathered);
    if (!grouping.shared) continue;
    const std::string lines =
        lines_of_two(gathered, grouping.shared->first, grouping.shared->second);
    if (names_patient) {
      report.doubts.push_back(
          fmt::format("'{0}' and '{1}' group the notes differently: one ID in '{1}' has several in "
                      "'{0}'{2}{3}",
                      shown(field_), shown(rival.name), lines, name_the_field()));
    } else if (grouping.repeats()) {
      report.doubts.push_back(fmt::format(
          "'{}' gives as many patients as notes, but '{}' repeats: it has {} values in {} notes{}",
          shown(field_), shown(rival.name), grouping.values, grouping.notes, name_the_field()));
    }
  }
}

void PatientEvidence::doubt_sizes(const GatheredNotes& gathered, const NumberedPatients& patients,
                                  NoteFileReport& report) const {
  const std::vector<std::uint32_t>& counts = patients.note_count;
  const std::size_t notes = gathered.notes.size(), most = std::ranges::max(counts);
  // In a file of a few notes, or of two patients, one of them has half as a matter of course.
  if ((notes >= 20 && 2 * most > notes) ||
      (notes >= 10 && counts.size() >= 4 && 2 * most >= notes)) {
    report.doubts.push_back(
        fmt::format("one ID in '{}' has {} of the {} notes, so it may be a placeholder or a "
                    "group{}",
                    shown(field_), most, notes, name_the_field()));
    return;
  }
  std::size_t of_placeholder = 0, of_others = 0;
  bool is_negative = false;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    const std::string& id = gathered.notes[patients.first_note[i]].patient_id;
    const bool is_placeholder = is_placeholder_id(id);
    std::size_t& largest = is_placeholder ? of_placeholder : of_others;
    largest = std::max<std::size_t>(largest, counts[i]);
    is_negative |= is_placeholder && id.starts_with('-') && counts[i] > 1;
  }
  // Numbering may begin at 0 and reach 9999, so such an ID must also stand out by its notes.
  if (is_negative || (of_placeholder >= 5 && of_others > 0 && of_placeholder > 2 * of_others)) {
    report.doubts.push_back(
        fmt::format("{} notes share an ID in '{}' that looks like a placeholder for an unknown "
                    "patient; empty those IDs, or else{}",
                    of_placeholder, shown(field_), name_the_field().substr(1)));
  }
}

void PatientEvidence::doubt(const GatheredNotes& gathered, const NumberedPatients& patients,
                            const ReadOptions& options, NoteFileReport& report) const {
  if (names_a_file(field_) && options.patient_pattern.empty()) {
    report.remarks.push_back(pattern_advice(field_));
  }
  if (field_.empty() || is_named_) return;
  if (kind_ == IdName::composed || kind_ == IdName::registry) {
    report.count(new_patient_name_finding, gathered.notes.size());
  }
  if (!second_field_.empty()) {
    report.doubts.push_back(
        fmt::format("some notes take their patient from '{}' and others from '{}', so one patient "
                    "may have two IDs; give the fields one name, or keep only the notes of one "
                    "with {}",
                    shown(field_), shown(second_field_), how_to_set("patient", shown(field_))));
  }
  // Among codes, even one phrase shows that a text has slipped into this field.
  const std::size_t words = shapes_.from(ValueShape::words);
  const bool has_subject_lines = simplified(field_) == "subject" && 10 * words >= shapes_.all();
  const std::size_t phrases = has_subject_lines ? words : shapes_.from(ValueShape::phrase);
  if (phrases > 0 && (shapes_.are_mostly_codes() || 3 * phrases >= shapes_.all())) {
    report.doubts.push_back(
        fmt::format("{} of the {} values of '{}' look like prose rather than IDs, so the field may "
                    "be the wrong one, or a text may lack its quotes{}",
                    phrases, shapes_.all(), shown(field_), name_the_field()));
  }
  doubt_rivals(gathered, patients, report);
  if (!has_own_names_ && !is_sample_) doubt_sizes(gathered, patients, report);
}

void doubt_similar_ids(const GatheredNotes& gathered, const NumberedPatients& patients,
                       bool keeps_case, NoteFileReport& report) {
  const auto canonical = [&](std::size_t patient) {
    return canonical_id(gathered.notes[patients.first_note[patient]].patient_id, keeps_case);
  };
  std::vector<std::size_t> hashes(patients.first_note.size());
  for (std::size_t i = 0; i < hashes.size(); ++i)
    hashes[i] = std::hash<std::string>{}(canonical(i));
  const std::vector<std::uint32_t> firsts = first_equals(
      hashes.size(), [&](std::size_t i) { return hashes[i]; },
      [&](std::size_t a, std::size_t b) {
        return hashes[a] == hashes[b] && canonical(a) == canonical(b);
      });
  std::size_t similar = 0;
  std::string lines;
  for (std::size_t i = 0; i < firsts.size(); ++i) {
    if (firsts[i] == i || ++similar > 1) continue;
    lines = lines_of_two(gathered, patients.first_note[firsts[i]], patients.first_note[i]);
  }
  if (similar == 0) return;
  const std::string remedy =
      report.format == NoteFormat::supplied
          ? "supply one spelling for each patient, and IDs that differ in more for different ones"
          : R"(say whether they are the "same" patient or "different" ones with )" +
                how_to_set("similar_ids", "same");
  report.doubts.push_back(fmt::format(
      "{} of the IDs in '{}' {} another but for leading zeros, case or spaces{}; {}", similar,
      shown(report.fields.patient), similar == 1 ? "equals" : "equal", lines, remedy));
}

}  // namespace hippocrypt::notes
