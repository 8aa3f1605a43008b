#include "clinical/pipeline/cross_validation.hpp"

#include <fmt/format.h>

#include "app/common/scratch_folder.hpp"
#include "app/inference/scoring/seen_patients.hpp"
#include "federation/client/data/cohort_selection.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t validation_folds = 5;

/// Holds out one fold of the file, and returns its notes, except those of the `seen` patients.
std::vector<notes::Note> hold_out_fold(std::size_t fold, const std::set<std::string>& seen,
                                       notes::NoteFile& file) {
  std::vector<notes::Note> heldout;
  for (notes::Note& note : file.notes) {
    const bool is_out = sha256(as_bytes(note.patient_id)).back() % validation_folds == fold;
    note.split = is_out ? notes::Split::heldout : notes::Split::train;
    if (is_out && !seen.contains(note.patient_id)) heldout.push_back(note);
  }
  return heldout;
}

}  // namespace

Status cross_validate(const Pipeline& pipeline, const federation::FederationConfig& config,
                      TrainFold train, ReviewedModel& model, ProgressListener& progress) {
  const federation::HospitalConfig& hospital = config.hospitals.front();
  HIPPOCRYPT_TRY(notes::NoteFile file, notes::read_notes(hospital.notes, hospital.note_fields));
  HIPPOCRYPT_TRY_VOID(federation::select_cohorts(config, 0, file));  // It applies the withdrawals.
  task::ScoredNotes all;
  all.notes = file.notes;
  for (const notes::Note& note : all.notes)
    all.keys.emplace_back(file.report.has_patients ? note.patient_id : "", note.note_id);
  ModelOptions source = pipeline.models().first->source();
  const SeenPatients seen = find_seen_patients(source, all, true, progress);
  const std::filesystem::path run = run_of_adapter(source.adapter);
  const bool has_joint_notes = notes::positions_by_case(all.notes).size() < all.notes.size();
  HIPPOCRYPT_TRY(const auto scratch, ScratchFolder::create("folds"));
  std::array<std::vector<notes::Note>, validation_folds> heldout;
  AnsweredCases of_cases, of_notes;
  ProgressListener silent;
  progress.begin("cross-validation", validation_folds);
  for (std::size_t fold = 0; fold < validation_folds; ++fold) {
    heldout[fold] = hold_out_fold(fold, seen.by_starts_without_noise, file);
    model.heldout_cases += notes::positions_by_case(heldout[fold]).size();
    HIPPOCRYPT_TRY(source.adapter, train(run, file, scratch->next()));
    HIPPOCRYPT_TRY(const Pipeline own, Pipeline::open(source, pipeline.request(), pipeline.stop()));
    for (const bool by_case : {true, false}) {
      if (!by_case && !has_joint_notes) break;
      HIPPOCRYPT_TRY(AnsweredCases cases,
                     answer_known_cases(own, heldout[fold], {}, by_case, silent));
      std::ranges::move(cases, std::back_inserter(by_case ? of_cases : of_notes));
    }
    progress.advance(1);
  }
  progress.end(fmt::format("{} cases", of_cases.size()));
  model.by_case = scores_of_cases(pipeline.task(), of_cases);
  model.by_note = has_joint_notes ? scores_of_cases(pipeline.task(), of_notes) : model.by_case;
  model.weaker_promise = fmt::format(
      "the thresholds come from cross-validation, so they were shown for five similar models and "
      "not for this one{}; watch the random checks, or set them on new patients with `eval "
      "classification --data`",
      config.adapter.start.empty() ? "" : ", whose start may have learned from the same patients");
  return {};
}

}  // namespace hippocrypt::app
