#include "inference/pipeline/patient_labels.hpp"

#include <unordered_map>

#include "task/labels/label_task.hpp"

namespace hippocrypt::app {
namespace {

/// Passes on the tokens of notes, where the steps of the stage are patients.
class TokensOnly final : public ProgressListener {
 public:
  explicit TokensOnly(ProgressListener& stage) : stage_{stage} {}
  void advance_tokens(std::uint64_t /*count*/, std::uint64_t tokens) override {
    stage_.advance_tokens(0, tokens);
  }

 private:
  ProgressListener& stage_;
};

NoteResult combine_notes(const Pipeline& pipeline, std::span<const NoteResult> results) {
  NoteResult patient{{}, results.front().note};
  std::vector<task::WindowLabels> parts;
  for (const NoteResult& result : results) {
    task::WindowLabels whole{{}, 0, result.probabilities};
    for (const task::WindowLabels& window : result.by_window) whole.tokens += window.tokens;
    if (whole.tokens > 0) parts.push_back(std::move(whole));
    patient.windows += result.windows;
  }
  patient.probabilities = task::combine(parts, pipeline.task().multi_label);
  pipeline.choose_labels(patient);
  return patient;
}

}  // namespace

std::vector<NoteList> notes_of_named_patients(std::span<const notes::Note> input) {
  std::vector<NoteList> patients;
  std::unordered_map<std::string_view, std::size_t> places;
  for (const notes::Note& note : input) {
    if (note.patient_id.empty()) continue;
    const auto [place, is_new] = places.emplace(note.patient_id, patients.size());
    if (is_new) patients.emplace_back();
    patients[place->second].push_back(&note);
  }
  return patients;
}

Result<std::vector<NoteResult>> classify_patients(const Pipeline& pipeline,
                                                  std::span<const NoteList> patients,
                                                  ProgressListener& progress) {
  NoteList all;
  for (const NoteList& own : patients) all.insert(all.end(), own.begin(), own.end());
  TokensOnly tokens{progress};
  HIPPOCRYPT_TRY(const auto of_notes, pipeline.run(all, tokens));
  progress.advance_tokens(patients.size(), 0);
  std::vector<NoteResult> results;
  results.reserve(patients.size());
  std::span rest{of_notes};
  for (const NoteList& own : patients) {
    results.push_back(combine_notes(pipeline, rest.first(own.size())));
    rest = rest.subspan(own.size());
  }
  return results;
}

}  // namespace hippocrypt::app
