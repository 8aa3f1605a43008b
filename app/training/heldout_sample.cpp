#include "app/training/heldout_sample.hpp"

#include <map>
#include <utility>

#include "base/sha256.hpp"
#include "task/task.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t usual_sample_tokens = 8'000, most_sample_tokens = 24'000;
constexpr std::size_t least_sample_notes = 30, most_sample_notes = 200;

/// Orders notes by their position within the patient, then by the hash of the patient's ID.
using SampleCandidates = std::map<std::pair<std::size_t, std::string>, notes::Note>;

void add_sample_candidates(std::vector<notes::Note> heldout, const std::string& hospital,
                           const task::TaskConfig& task, SampleCandidates& candidates) {
  std::map<std::string, std::size_t> notes_of_patient;
  for (notes::Note& note : heldout) {
    if (!task::task_of(task).has_answer(note, task)) continue;
    // Two hospitals may give the same ID to different patients.
    note.patient_id = to_hex(Sha256{}.add_field(hospital).add_field(note.patient_id).finish());
    const SampleCandidates::key_type key{notes_of_patient[note.patient_id]++, note.patient_id};
    candidates.emplace(key, std::move(note));
    if (candidates.size() > most_sample_notes) candidates.erase(std::prev(candidates.end()));
  }
}

}  // namespace

Result<std::vector<notes::Note>> sample_heldout_notes(federation::RunNotes& notes,
                                                      std::span<const std::size_t> hospitals,
                                                      const model::Tokenizer& tokenizer) {
  const federation::FederationConfig& config = notes.config();
  SampleCandidates candidates;
  for (const std::size_t at : hospitals) {
    HIPPOCRYPT_TRY(auto held, notes.heldout(at));
    add_sample_candidates(std::move(held), config.hospitals[at].name, config.task, candidates);
  }
  std::vector<notes::Note> sample;
  std::size_t tokens = 0;
  for (auto& [key, note] : candidates) {
    if (tokens >= usual_sample_tokens && sample.size() >= least_sample_notes) break;
    HIPPOCRYPT_TRY(const auto ids, tokenizer.encode(task::document_of(note, config.task)));
    if (tokens + ids.size() > most_sample_tokens) continue;
    tokens += ids.size();
    sample.push_back(std::move(note));
  }
  return sample;
}

}  // namespace hippocrypt::app
