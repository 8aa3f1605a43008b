#include "federation/client/evaluation/scored_units.hpp"

#include <utility>

#include "federation/client/data/participants.hpp"

namespace hippocrypt::federation {

Result<ScoredUnits> scored_units(const FederationConfig& config, std::size_t hospital,
                                 const notes::NoteFile& file) {
  const bool scores_all = config.evaluation.split == ScoredSplit::all;
  // A count of annotations needs the split, and masks nothing because no model reads the notes.
  const bool keeps_split = config.evaluation.counts_annotations();
  const PrivacyUnit unit = grouping_of(file.report, config.privacy.unit);
  notes::NoteFile scored;
  for (const notes::Note& note : file.notes) {
    const bool is_heldout =
        note.split == notes::Split::heldout && note.patient_id != file.report.forced_heldout;
    if (!(scores_all || is_heldout)) continue;
    if (!is_patient_in_share(note.patient_id, config.hospitals[hospital].share)) continue;
    notes::Note& copy = scored.notes.emplace_back(note);
    copy.split = keeps_split && !is_heldout ? notes::Split::train : notes::Split::heldout;
    // Notes are grouped by their ID below, so each unit needs an ID of its own.
    if (unit == PrivacyUnit::note) copy.patient_id = std::to_string(scored.notes.size());
  }
  if (!keeps_split) {
    HIPPOCRYPT_TRY(scored.notes, heldout_notes(std::exchange(scored, {}), config.privacy.deidentify,
                                               unit, config.task));
  }
  ScoredUnits units;
  // Reading has put all notes of a patient into one split.
  for (const notes::Split split : {notes::Split::train, notes::Split::heldout}) {
    for (notes::Patient& one : scored.patients(split)) units.push_back(std::move(one.notes));
  }
  return units;
}

privacy::DpSgdParams evaluation_params(const EvaluationConfig& config,
                                       const privacy::DpSgdParams& training) {
  privacy::DpSgdParams params{
      .sampling_rate = 1,
      .noise_multiplier = config.noise_multiplier,
      .clip = config.clip,
      .expected_lot = config.clip,
      .delta = training.delta,
      .budget = training.budget,
      .mechanism = privacy::Mechanism::evaluation_gaussian,
      .split = config.split == ScoredSplit::all ? privacy::PatientSplit::unknown : training.split};
  params.collusion_budget = training.collusion_budget;
  params.cohorts = training.cohorts;
  params.is_budget_default = training.is_budget_default;
  return params;
}

}  // namespace hippocrypt::federation
