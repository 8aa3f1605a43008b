#include "notes/note.hpp"

#include <algorithm>
#include <tuple>
#include <unordered_map>

namespace hippocrypt::notes {
namespace {

/// Returns whole_text, which is composed in `buffer` only if the note has several parts.
std::string_view whole_text_in(const Note& note, std::string& buffer) {
  if (note.turns.empty() && note.prompt.empty()) return note.text;
  buffer = whole_text(note);
  return buffer;
}

}  // namespace

std::string_view to_string(Split split) { return split == Split::train ? "train" : "heldout"; }

std::string_view to_string(Role role) {
  constexpr std::string_view names[] = {"system", "user", "assistant"};
  return names[static_cast<std::size_t>(role)];
}

bool Note::operator==(const Note& other) const {
  const auto content = [](const Note& note) {
    return std::tie(note.patient_id, note.note_id, note.speciality, note.text, note.split,
                    note.prompt, note.turns);
  };
  if (content(*this) != content(other)) return false;
  static const Annotations none;
  return (annotations ? *annotations : none) == (other.annotations ? *other.annotations : none);
}

std::string whole_text(const Note& note) {
  if (note.turns.empty()) return note.prompt + note.text;
  std::string text;
  for (const Turn& turn : note.turns) {
    if (!text.empty()) text.push_back('\n');
    text.append(turn.text);
  }
  return text;
}

std::vector<std::vector<std::uint32_t>> positions_by_patient(std::span<const Note> notes,
                                                             Split split) {
  std::vector<std::vector<std::uint32_t>> patients;
  std::unordered_map<std::string_view, std::size_t> index_of;
  for (std::uint32_t at = 0; at < notes.size(); ++at) {
    if (notes[at].split != split) continue;
    const auto [entry, is_new] = index_of.try_emplace(notes[at].patient_id, patients.size());
    if (is_new) patients.emplace_back();
    patients[entry->second].push_back(at);
  }
  return patients;
}

std::vector<Patient> group_by_patient(std::span<const Note> notes, Split split) {
  std::vector<Patient> patients;
  for (const auto& positions : positions_by_patient(notes, split)) {
    patients.push_back({.patient_id = notes[positions.front()].patient_id, .notes = {}});
    for (const std::uint32_t at : positions) patients.back().notes.push_back(notes[at]);
  }
  return patients;
}

Hash256 dataset_fingerprint(std::span<const Note> notes) {
  std::vector<const Note*> sorted;
  for (const Note& note : notes) {
    if (note.split == Split::train) sorted.push_back(&note);
  }
  std::string first, second;
  std::sort(sorted.begin(), sorted.end(), [&](const Note* a, const Note* b) {
    const int order = a->patient_id.compare(b->patient_id);
    return order != 0 ? order < 0 : whole_text_in(*a, first) < whole_text_in(*b, second);
  });
  Sha256 hash;
  hash.add_field("hippocrypt notes fingerprint 1").add_u64(sorted.size());
  for (const Note* note : sorted) {
    hash.add_field(note->patient_id).add_field(whole_text_in(*note, first));
  }
  return hash.finish();
}

}  // namespace hippocrypt::notes
