#include "notes/reading/sources.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <optional>
#include <unordered_map>
#include <unordered_set>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "notes/note_line.hpp"
#include "notes/reading/patient_id.hpp"

namespace hippocrypt::notes {
namespace {

/// Errors: malformed.
Result<std::optional<Split>> read_split(std::string_view value) {
  std::string name;
  for (const char c : value) {
    if (c == ' ' || c == '_' || c == '-') continue;
    name.push_back(to_lower(c));
  }
  if (name.empty()) return std::optional<Split>{};
  for (const char* const train : {"train", "training"}) {
    if (name == train) return std::optional{Split::train};
  }
  for (const char* const heldout : {"heldout", "test", "validation", "valid", "val", "dev"}) {
    if (name == heldout) return std::optional{Split::heldout};
  }
  return Error{Errc::malformed, "the split must be 'train' or 'heldout'"};
}

/// Puts an instruction and its input, if there is one, before the output.
std::string prompt_of(std::string instruction, std::string_view input) {
  if (!is_blank(input)) instruction.append("\n\n").append(input);
  return std::move(instruction) + "\n\n";
}

/// Empty if the file has no such field.
std::string take_value(const FieldChoice& choice, Record& record, FieldRole role) {
  const auto place = choice[role];
  return place ? std::move(record.values[*place]) : std::string{};
}

/// False if there is nothing to learn.
bool take_text(const FieldChoice& choice, Record& record, Note& note) {
  const auto take = [&](FieldRole role) { return take_value(choice, record, role); };
  if (choice[FieldRole::messages]) {
    note.turns = std::move(record.turns);
    return has_answer(note.turns);
  }
  if (choice[FieldRole::text]) {
    note.text = take(FieldRole::text);
  } else if (choice[FieldRole::output]) {
    note.text = take(FieldRole::output);
    note.prompt = prompt_of(take(FieldRole::instruction), take(FieldRole::input));
  } else {
    note.text = take(FieldRole::completion);
    note.prompt = take(FieldRole::prompt);
  }
  if (is_blank(note.prompt)) note.prompt.clear();
  return !is_blank(note.text);
}

std::uint64_t draw_of(std::string_view patient_id) {
  Sha256 hash;
  // Another constant would train on patients that earlier runs have evaluated with.
  const Hash256 digest =
      hash.add_field("hippocrypt held-out patients 1").add_field(patient_id).finish();
  std::uint64_t draw = 0;
  for (std::size_t i = 0; i < sizeof draw; ++i) draw = draw << 8 | digest[i];
  return draw;
}

/// The side of each patient, by a hash of the id alone: about one in ten is held out, and the same
/// ones in every later export. Of two or more patients, at least one is on each side.
std::vector<Split> split_patients(std::span<const std::string_view> ids) {
  constexpr std::uint64_t a_tenth = std::numeric_limits<std::uint64_t>::max() / 10;
  std::vector<std::uint64_t> draws;
  std::vector<Split> splits;
  for (const std::string_view id : ids) {
    draws.push_back(draw_of(id));
    splits.push_back(draws.back() < a_tenth ? Split::heldout : Split::train);
  }
  if (ids.size() < 2) return std::vector<Split>(ids.size(), Split::train);
  const auto [least, greatest] = std::minmax_element(draws.begin(), draws.end());
  splits[static_cast<std::size_t>(least - draws.begin())] = Split::heldout;
  splits[static_cast<std::size_t>(greatest - draws.begin())] = Split::train;
  return splits;
}

/// Stands for the patient where the file names none: the same in every export.
std::string id_of_text(const Note& note) {
  Sha256 hash;
  const Hash256 digest = hash.add_field(whole_text(note)).finish();
  return "text-" + to_hex(ByteView{digest}.first(8));
}

/// Notes by their two ids, as positions, so that no id is copied.
struct SameIds {
  const std::vector<Note>& notes;
  std::size_t operator()(std::uint32_t at) const {
    const std::hash<std::string_view> hash;
    return hash(notes[at].patient_id) * 31 + hash(notes[at].note_id);
  }
  bool operator()(std::uint32_t a, std::uint32_t b) const {
    return notes[a].patient_id == notes[b].patient_id && notes[a].note_id == notes[b].note_id;
  }
};

struct PatientTally {
  std::size_t notes = 0;
  std::size_t split_line = 0;  // that gives the split
  std::optional<Split> split;
};

}  // namespace

Error in_file(const std::filesystem::path& path, const Error& error) {
  return Error{error.code, path.string() + ": " + error.detail};
}

Error NoteSource::at(std::size_t line, const Error& error) const {
  return Error{error.code, fmt::format("{}:{}: {}", path.string(), line, error.detail)};
}

void NoteSource::add(const Repairs& repairs) {
  report.invalid_utf8_lines += repairs.lines;
  report.replaced_sequences += repairs.lost_characters;
}

Status NoteSource::take(const FieldChoice& choice, Record& record, std::size_t line) {
  const auto value = [&](FieldRole role) { return take_value(choice, record, role); };
  Note note;
  note.line = line;
  note.patient_id = value(FieldRole::patient);
  note.note_id = value(FieldRole::note);
  note.speciality = value(FieldRole::speciality);
  if (note.speciality.empty()) note.speciality = "any";
  HIPPOCRYPT_TRY(const std::optional<Split> split, read_split(value(FieldRole::split)));
  note.split = split.value_or(Split::train);
  if (!take_text(choice, record, note)) {
    ++report.without_text;
    return {};
  }
  HIPPOCRYPT_TRY_VOID(check_names(note));
  if (notes_.size() == max_notes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("more than {} notes; split the file", max_notes)};
  }
  note.text.shrink_to_fit();  // as it has grown cell by cell
  notes_.push_back(std::move(note));
  origins_.push_back({static_cast<std::uint32_t>(line), split.has_value()});
  return {};
}

template <class Keeps>
void NoteSource::filter(const Keeps& keeps) {
  std::size_t kept = 0;
  for (std::size_t i = 0; i < notes_.size(); ++i) {
    if (!keeps(i)) continue;
    if (kept != i) {
      notes_[kept] = std::move(notes_[i]);
      origins_[kept] = origins_[i];
    }
    ++kept;
  }
  notes_.resize(kept);
  origins_.resize(kept);
}

void NoteSource::settle_patients() {
  const auto has_patient = [](const Note& note) { return !note.patient_id.empty(); };
  report.has_patients = std::any_of(notes_.begin(), notes_.end(), has_patient);
  if (!report.has_patients) {
    for (Note& note : notes_) note.patient_id = id_of_text(note);
    return;
  }
  const std::size_t before = notes_.size();
  filter([&](std::size_t i) { return has_patient(notes_[i]); });
  report.without_patient = before - notes_.size();
  if (!are_ids_numbers_) return;
  for (Note& note : notes_) note.patient_id = plain_id(note.patient_id);
}

Status NoteSource::group() {
  std::unordered_map<std::string_view, std::size_t> index_of;
  std::vector<PatientTally> patients;
  std::vector<std::string_view> ids;
  const bool has_note_ids = !report.fields.note.empty();
  for (std::size_t i = 0; i < notes_.size(); ++i) {
    Note& note = notes_[i];
    const auto [entry, is_new] = index_of.try_emplace(note.patient_id, patients.size());
    if (is_new) {
      patients.emplace_back();
      ids.emplace_back(note.patient_id);
    }
    PatientTally& patient = patients[entry->second];
    ++patient.notes;
    if (note.note_id.empty()) {
      note.note_id = (has_note_ids ? "#" : "") + std::to_string(patient.notes);
    }
    if (!origins_[i].has_split) continue;
    if (patient.split.value_or(note.split) != note.split) {
      return at(
          origins_[i].line,
          {Errc::mismatch,
           fmt::format("the patient is in split '{}' here and in '{}' in line {}; "
                       "all notes of a patient must be in one split",
                       to_string(note.split), to_string(*patient.split), patient.split_line)});
    }
    if (!patient.split) patient.split_line = origins_[i].line;
    patient.split = note.split;
  }
  report.has_split = std::any_of(patients.begin(), patients.end(),
                                 [](const PatientTally& p) { return p.split.has_value(); });
  const std::vector<Split> drawn = split_patients(ids);
  for (std::size_t i = 0; i < patients.size(); ++i) {
    if (!patients[i].split) patients[i].split = drawn[i];
    ++(patients[i].split == Split::train ? report.train_patients : report.heldout_patients);
  }
  for (Note& note : notes_) note.split = *patients[index_of.at(note.patient_id)].split;
  return {};
}

Status NoteSource::drop_repeated() {
  const SameIds same_ids{notes_};
  std::unordered_set<std::uint32_t, SameIds, SameIds> seen{notes_.size(), same_ids, same_ids};
  std::vector<std::uint32_t> repeated;
  for (std::uint32_t i = 0; i < notes_.size(); ++i) {
    const auto [first, is_new] = seen.insert(i);
    if (is_new) continue;
    if (notes_[*first] != notes_[i]) {
      return at(origins_[i].line,
                {Errc::malformed,
                 fmt::format("the patient already has another note with this id in line {}",
                             origins_[*first].line)});
    }
    repeated.push_back(i);
  }
  if (repeated.empty()) return {};
  filter([&](std::size_t i) { return !std::binary_search(repeated.begin(), repeated.end(), i); });
  report.repeated = repeated.size();
  return {};
}

Result<NoteFile> NoteSource::finish() {
  if (notes_.empty()) {
    std::string detail = "no notes";
    if (report.without_text > 0) {
      detail += fmt::format("; all {} lack a text or a patient", report.without_text);
    }
    return in_file(path, {Errc::malformed, detail});
  }
  report.fields = catalogue.used();
  if (report.format != NoteFormat::folder) {
    if (const Status given = catalogue.check_given(); !given) return in_file(path, given.error());
    report.ignored = catalogue.ignored();
  }
  settle_patients();
  HIPPOCRYPT_TRY_VOID(group());
  HIPPOCRYPT_TRY_VOID(drop_repeated());
  report.notes = notes_.size();
  return NoteFile{std::move(notes_), std::move(report)};
}

}  // namespace hippocrypt::notes
