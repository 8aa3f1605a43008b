#include "federation/client/evaluation/scored_units.hpp"

#include "federation/client/data/participants.hpp"

namespace hippocrypt::federation {

Result<ScoredUnits> scored_units(const FederationConfig& config, std::size_t hospital,
                                 const notes::NoteFile& file) {
  const bool scores_all = config.evaluation.split == ScoredSplit::all;
  notes::NoteFile scored;
  for (const notes::Note& note : file.notes) {
    const bool is_heldout =
        note.split == notes::Split::heldout && note.patient_id != file.report.forced_heldout;
    if (!(scores_all || is_heldout)) continue;
    if (!is_patient_in_share(note.patient_id, config.hospitals[hospital].share)) continue;
    notes::Note& copy = scored.notes.emplace_back(note);
    copy.split = notes::Split::heldout;
    // Notes are grouped by their ID below, so each unit needs an ID of its own.
    if (config.privacy.unit == PrivacyUnit::note)
      copy.patient_id = std::to_string(scored.notes.size());
  }
  HIPPOCRYPT_TRY(const auto masked, heldout_notes(std::move(scored), config.privacy.deidentify,
                                                  config.privacy.unit, config.task));
  ScoredUnits units;
  for (notes::Patient& unit : notes::group_by_patient(masked, notes::Split::heldout))
    units.push_back(std::move(unit.notes));
  return units;
}

privacy::DpSgdParams evaluation_params(const EvaluationConfig& config,
                                       const privacy::DpSgdParams& training) {
  return {
      .sampling_rate = 1,
      .noise_multiplier = config.noise_multiplier,
      .clip = config.clip,
      .expected_lot = config.clip,
      .delta = training.delta,
      .budget = training.budget,
      .mechanism = privacy::Mechanism::evaluation_gaussian,
      .split = config.split == ScoredSplit::all ? privacy::PatientSplit::unknown : training.split};
}

}  // namespace hippocrypt::federation
