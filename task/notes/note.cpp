#include "task/notes/note.hpp"

#include <algorithm>
#include <forward_list>
#include <tuple>
#include <unordered_map>

#include "task/notes/prompt_pair.hpp"

namespace hippocrypt::notes {

std::string_view to_string(Split split) { return split == Split::train ? "train" : "heldout"; }

std::string_view to_string(Role role) {
  constexpr std::string_view names[] = {"system", "user", "assistant"};
  return names[static_cast<std::size_t>(role)];
}

bool Note::operator==(const Note& other) const {
  const auto content = [](const Note& note) {
    return std::tie(note.patient_id, note.note_id, note.speciality, note.text, note.split,
                    note.prompt, note.turns, note.case_id, note.is_uncoded);
  };
  return content(*this) == content(other) && known() == other.known();
}

const Annotations& Note::known() const {
  static const Annotations none;
  return annotations ? *annotations : none;
}

void Note::annotate(Annotations all) {
  annotations =
      all == Annotations{} ? nullptr : std::make_shared<const Annotations>(std::move(all));
}

void declare_annotated(std::span<Note> notes, std::vector<std::string> values) {
  if (values.empty()) return;
  const auto shared = std::make_shared<const std::vector<std::string>>(std::move(values));
  for (Note& note : notes) note.annotated_values = shared;
}

std::string whole_text(const Note& note) {
  if (note.turns.empty()) {
    PromptPair pair = prompt_pair(note);
    return std::move(pair.prompt) + std::move(pair.completion);
  }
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

std::vector<std::vector<std::uint32_t>> positions_by_case(std::span<const Note> notes) {
  std::vector<std::vector<std::uint32_t>> cases;
  std::unordered_map<std::string, std::size_t> index_of;
  for (std::uint32_t at = 0; at < notes.size(); ++at) {
    std::size_t index = cases.size();
    if (!notes[at].case_id.empty())
      index = index_of.try_emplace(case_key(notes[at]), index).first->second;
    if (index == cases.size()) cases.emplace_back();
    cases[index].push_back(at);
  }
  return cases;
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
  auto patients = positions_by_patient(notes, Split::train);
  const auto id_of = [notes](const auto& own) -> std::string_view {
    return notes[own.front()].patient_id;
  };
  std::ranges::sort(patients, {}, id_of);
  Sha256 hash;
  hash.add_field("hippocrypt notes fingerprint 1");
  hash.add_u64(static_cast<std::uint64_t>(std::ranges::count(notes, Split::train, &Note::split)));
  for (const auto& own : patients) {
    std::forward_list<std::string> composed;  // so that plain notes are not copied
    std::vector<std::string_view> texts;
    texts.reserve(own.size());
    for (const std::uint32_t at : own) {
      const Note& note = notes[at];
      texts.emplace_back(note.is_plain() ? note.text : composed.emplace_front(whole_text(note)));
    }
    std::ranges::sort(texts);
    for (const std::string_view text : texts) hash.add_field(id_of(own)).add_field(text);
  }
  return hash.finish();
}

}  // namespace hippocrypt::notes
