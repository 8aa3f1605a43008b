#include "inference/tables/table_notes.hpp"

#include "base/sha256.hpp"
#include "inference/pipeline/patient_labels.hpp"
#include "inference/tables/job_notes.hpp"

namespace hippocrypt::app {
namespace {

/// A patient's notes may lie anywhere, so the input is read once for each slice of this size.
constexpr std::size_t patient_slice_bytes = std::size_t{48} << 20;

}  // namespace

Status TableNotes::survey(const Choose& choose) {
  Sha256 hash;
  const auto add = [&](const notes::Note& note) {
    ++notes;
    add_table_note(hash, note);
    if (note.patient_id.empty()) ++without_patient;
    if (note.patient_id.empty() || !is_per_patient_) return;
    const auto [patient, is_new] =
        patients_.emplace(note.patient_id, static_cast<std::uint32_t>(patients_.size()));
    if (is_new) patient_bytes_.push_back(0);
    patient_bytes_[patient->second] += sizeof note + note.text.size() + note.prompt.size();
  };
  HIPPOCRYPT_TRY_VOID(input_.for_each_batch([&](std::span<const notes::Note> batch) -> Status {
    for (const notes::Note& note : batch) {
      HIPPOCRYPT_TRY(const bool is_chosen, choose(note, is_chosen_.size()));
      is_chosen_.push_back(is_chosen);
      if (is_chosen) add(note);
    }
    return {};
  }));
  digest = to_hex(hash.finish());
  return {};
}

Status TableNotes::take_patients(std::size_t begin, std::size_t end, const TakeItems& take) const {
  std::vector<notes::Note> slice;
  HIPPOCRYPT_TRY_VOID(input_.for_each_batch([&](std::span<const notes::Note> batch) -> Status {
    for (const notes::Note& note : batch) {
      const auto patient = patients_.find(note.patient_id);
      if (patient != patients_.end() && patient->second >= begin && patient->second < end)
        slice.push_back(note);
    }
    return {};
  }));
  return take(notes_of_named_patients(slice));
}

Status TableNotes::for_each_slice(std::size_t first, const TakeItems& take) const {
  for (std::size_t begin = first, end = first; is_per_patient_ && begin < items(); begin = end) {
    for (std::size_t bytes = 0; end < items() && bytes < patient_slice_bytes; ++end)
      bytes += patient_bytes_[end];
    HIPPOCRYPT_TRY_VOID(take_patients(begin, end, take));
  }
  if (is_per_patient_ || first >= items()) return {};
  std::size_t position = 0, item = 0;
  return input_.for_each_batch([&](std::span<const notes::Note> batch) {
    std::vector<NoteList> slice;
    for (const notes::Note& note : batch) {
      // An input that has grown is refused at its end.
      const bool is_chosen = position < is_chosen_.size() && is_chosen_[position++];
      if (is_chosen && item++ >= first) slice.push_back({&note});
    }
    return take(slice);
  });
}

}  // namespace hippocrypt::app
