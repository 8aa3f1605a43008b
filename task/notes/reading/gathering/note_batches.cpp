// Completes the notes of a NoteSource batch by batch, with the steps of finish.cpp. Where those
// compare a note with all others, a batch has only hashes, and gives up if they cannot decide.
#include "task/notes/reading/gathering/note_batches.hpp"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "task/notes/reading/gathering/splits.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

std::size_t key_of_note(const Note& note) {
  return std::hash<std::string>{}(note.patient_id + '\n' + note.note_id);
}

/// Covers all that a row of a table may depend on.
std::size_t digest_of_batch(std::span<const Note> notes) {
  std::size_t digest = 0;
  const auto add = [&digest]<class Part>(const Part& part) {
    digest = 1'000'003 * digest + std::hash<Part>{}(part);
  };
  for (const Note& note : notes) {
    add(key_of_note(note));
    add(whole_text(note));
    add(note.case_id);
    if (note.kept) std::ranges::for_each(*note.kept, add);
    for (const Mention& mention : note.known().mentions) add(mention.span().begin);
  }
  return digest;
}

Error give_up_batches(NoteBatches& batches) {
  batches.needs_all_notes = true;
  return {Errc::unsupported, "these notes cannot be read in batches"};
}

Status name_verbatim_batch(GatheredNotes& gathered, NoteBatches& batches) {
  for (std::size_t i = 0; i < gathered.notes.size(); ++i) {
    Note& note = gathered.notes[i];
    const NoteOrigin& origin = gathered.origins[i];
    if (origin.has_plain_id && batches.assumed->repeats_plain_ids) note.note_id.clear();
    // Only the first reading reports what is shared.
    if (note.note_id.empty() || batches.visit) continue;
    if (batches.texts.emplace(key_of_note(note), 0).second) continue;
    if (origin.is_row) return give_up_batches(batches);
    ++batches.shared_ids;
  }
  name_notes_by_place(gathered, batches.assumed->has_note_ids);
  return {};
}

/// Gives each note its split, and its number among the patient's unless it has an ID.
Status number_batch(GatheredNotes& gathered, NoteBatches& batches) {
  for (std::size_t i = 0; i < gathered.notes.size(); ++i) {
    Note& note = gathered.notes[i];
    const NoteOrigin& origin = gathered.origins[i];
    NoteBatches::PatientTally& tally = batches.patients[std::hash<std::string>{}(note.patient_id)];
    if (tally.notes == 0) tally = {0, origin.split, usual_split(note.patient_id, origin.split)};
    const bool is_labelled = !note.known().labels.empty() && !origin.has_side_labels;
    if (tally.given != origin.split || is_labelled) return give_up_batches(batches);
    note.split = tally.split;
    ++tally.notes;
    if (note.note_id.empty())
      note.note_id = (batches.assumed->has_note_ids ? "#" : "") + std::to_string(tally.notes);
  }
  return {};
}

Status drop_earlier_notes(GatheredNotes& gathered, NoteBatches& batches, NoteFileReport& report) {
  std::vector<bool> is_new(gathered.notes.size());
  for (std::size_t i = 0; i < is_new.size(); ++i) {
    const std::size_t text = std::hash<std::string>{}(whole_text(gathered.notes[i]));
    const auto [earlier, is_added] = batches.texts.emplace(key_of_note(gathered.notes[i]), text);
    is_new[i] = is_added;
    if (!is_added && gathered.origins[i].is_row) return give_up_batches(batches);
    if (earlier->second == text) continue;
    return gathered.at(i, {Errc::malformed,
                           "the patient already has another note with this id; export only the "
                           "last version of each note"});
  }
  report.repeated += gathered.filter([&](std::size_t i) { return is_new[i]; });
  return {};
}

Status count_batched_patients(NoteBatches& batches, NoteFileReport& report) {
  std::vector<std::uint32_t> counts;
  std::size_t drawn = 0, drawn_heldout = 0;
  for (const auto& [patient, tally] : batches.patients) {
    counts.push_back(tally.notes);
    ++(tally.split == Split::train ? report.train_patients : report.heldout_patients);
    if (tally.given != GivenSplit::none) continue;
    ++drawn;
    if (tally.split == Split::heldout) ++drawn_heldout;
  }
  // Among a few patients, one may be moved to a side that would be empty.
  if (counts.empty() || (drawn > 0 && (drawn_heldout == 0 || drawn_heldout == drawn)))
    return give_up_batches(batches);
  report.has_split = drawn < counts.size();
  count_notes_of_patients(std::move(counts), report);
  return {};
}

}  // namespace

Status NoteSource::make_room(const Note& next, const NoteOrigin& origin) {
  if (batches == nullptr || clinical->holds_documents()) return {};
  const bool is_full = batches->held_bytes >= batches->batch_bytes;
  batches->held_bytes += sizeof(Note) + next.text.size() + next.prompt.size();
  for (const Turn& turn : next.turns) batches->held_bytes += turn.text.size();
  if (!is_full || (origin.is_row && next.note_id == gathered_.notes.back().note_id)) return {};
  Status finished = finish_batch();
  if (!finished) batches->failure = finished.error();
  return finished;
}

Status NoteSource::complete_batch() {
  FileTraits& found = batches->found;
  found.has_prose_for_patients = evidence_.holds_prose();
  found.are_ids_numbers = are_ids_numbers_;
  found.has_note_ids = !catalogue.used().note.empty() || !named_fields_.note.empty() ||
                       !report.fields.note.empty() || !side_names_.note.empty();
  found.has_note_ids &= options().is_verbatim || report.format != NoteFormat::folder;
  const FileTraits ids = batches->assumed.value_or(found);
  found.repeats_plain_ids = ids.repeats_plain_ids;
  HIPPOCRYPT_TRY_VOID(settle_notes(ids.has_prose_for_patients, ids.are_ids_numbers));
  const auto has_patient = [&](std::size_t i) { return !gathered_.notes[i].patient_id.empty(); };
  for (std::size_t i = 0; i < gathered_.notes.size(); ++i) found.has_patients |= has_patient(i);
  if (!batches->assumed) batches->assumed = found;
  if (options().is_verbatim) return name_verbatim_batch(gathered_, *batches);
  if (batches->assumed->has_patients) {
    report.without_patient += gathered_.filter(has_patient);
  } else {
    make_up_patients(gathered_, options().pairs, report);
  }
  HIPPOCRYPT_TRY_VOID(number_batch(gathered_, *batches));
  NumberedPatients patients{gathered_.notes};
  HIPPOCRYPT_TRY_VOID(drop_repeated(gathered_, patients, report));
  return drop_earlier_notes(gathered_, *batches, report);
}

Status NoteSource::finish_batch() {
  if (batches->stop) return Error{Errc::cancelled, "interrupted"};
  if (clinical->holds_documents() || clinical->depends_on_all_notes())
    return give_up_batches(*batches);
  gathered_.close();
  HIPPOCRYPT_TRY_VOID(complete_batch());
  report.has_patients = batches->assumed.value_or(batches->found).has_patients;
  HIPPOCRYPT_TRY_VOID(clinical->settle_cases(gathered_));
  count_lost_characters(gathered_.notes, report);
  batches->notes += gathered_.notes.size();
  batches->digests.push_back(digest_of_batch(gathered_.notes));
  if (batches->visit && !gathered_.notes.empty())
    HIPPOCRYPT_TRY_VOID(batches->visit(gathered_.notes));
  if (!batches->first || batches->first->notes.empty()) batches->first = std::move(gathered_);
  gathered_ = {};
  is_file_listed_ = false;
  batches->held_bytes = 0;
  evidence_.end_sample();
  return {};
}

Result<NoteFile> NoteSource::finish_batches() {
  HIPPOCRYPT_TRY_VOID(finish_batch());
  FileTraits& found = batches->found;
  report.remarks.erase(std::unique(report.remarks.begin(), report.remarks.end()),
                       report.remarks.end());
  HIPPOCRYPT_TRY_VOID(in_file(path, clinical->finish_annotations()));
  HIPPOCRYPT_TRY_VOID(name_used_fields());
  null_markers_.add_to(report);
  gathered_ = std::move(*batches->first);  // The doubts about the patient rest on it.
  report.has_patients = found.has_patients;
  HIPPOCRYPT_TRY_VOID(explain_patients());
  if (options().is_verbatim) {
    found.repeats_plain_ids |= !side_names_.note.empty() && batches->shared_ids > 0;
    report_shared_ids(found.repeats_plain_ids, batches->shared_ids);
    found.has_note_ids = !report.fields.note.empty();
  } else {
    HIPPOCRYPT_TRY_VOID(count_batched_patients(*batches, report));
  }
  if (std::ranges::count(gathered_.notes, "", &Note::patient_id) == 0 && found == batches->assumed)
    HIPPOCRYPT_TRY_VOID(doubt_patients(NumberedPatients{gathered_.notes}));
  HIPPOCRYPT_TRY_VOID(in_file(path, clinical->check_cases()));
  report.cases.cases = report.cases.uncoded = 0;  // A case may lie in several batches.
  return finished_file(batches->notes);
}

}  // namespace hippocrypt::notes
