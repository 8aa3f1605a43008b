#include "app/training/stopped_result.hpp"

#include <algorithm>

#include "actors/run_observer.hpp"
#include "app/records/runs/learning_curve.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/training/train_evaluation.hpp"
#include "base/file.hpp"
#include "base/parse.hpp"
#include "federation/aggregator/run_journal.hpp"
#include "federation/client/state/best_model.hpp"

namespace hippocrypt::app {
namespace {

bool turns_evaluation_on(const federation::Setting& setting) {
  return setting.key == "evaluation.epsilon" && parse_number<double>(setting.value).value_or(0) > 0;
}

/// Returns no bytes if the run has no private evaluation, or if only its aggregator has the scores.
Result<Bytes> saved_evaluation(const std::filesystem::path& folder) {
  if (const auto file = evaluation_state_file(folder); is_there(file))
    return read_evaluation_state(file);
  if (!is_there(federation::RunJournal::file_in(folder))) return Bytes{};
  HIPPOCRYPT_TRY(const auto settings, federation::RunJournal::settings_in(folder));
  if (std::ranges::none_of(settings, turns_evaluation_on)) return Bytes{};
  HIPPOCRYPT_TRY(auto journal, federation::RunJournal::open(folder, settings));
  HIPPOCRYPT_TRY(auto saved, journal.load());
  return saved ? std::move(saved->strategy_state) : Bytes{};
}

Result<StoppedResult> result_by_private_scores(const std::filesystem::path& folder,
                                               ByteView saved) {
  HIPPOCRYPT_TRY(const auto tracker, federation::EvaluationTracker::read(saved));
  if (!tracker.has_result()) return StoppedResult{};
  return StoppedResult{tracker.kept_adapter(), actors::with_origin(tracker.result(), folder)};
}

/// Returns whether a round after the best one was measured, and was worse.
bool beats_later_round(const federation::BestModel& best, const std::filesystem::path& folder,
                       const federation::RunRecord& record) {
  const auto metrics = read_run_metrics(folder);
  if (!metrics) return true;  // Nothing then speaks for the last state.
  const auto losses = curve_points(learning_curve(*metrics, record), &RoundLosses::heldout);
  return losses.empty() || (losses.back().x > best.round() && best.beats(losses.back().y));
}

Result<StoppedResult> result_by_exact_loss(const std::filesystem::path& folder,
                                           federation::RunRecord& record) {
  HIPPOCRYPT_TRY(const auto best, federation::BestModel::read(folder, record.steps_per_round));
  if (best.round() == 0) return StoppedResult{};
  // A killed `train` may have measured rounds after its last checkpoint.
  if (best.round() <= record.rounds && !beats_later_round(best, folder, record))
    return StoppedResult{};
  record.rounds = std::max(record.rounds, best.round());
  record.kept_round = best.round();
  for (federation::HospitalRecord& hospital : record.hospitals) {
    const auto own = best.losses().find(hospital.name);
    if (own != best.losses().end()) hospital.loss_after = own->second;
  }
  return StoppedResult{best.values()};
}

}  // namespace

Result<StoppedResult> choose_stopped_result(const std::filesystem::path& run_folder,
                                            federation::RunRecord& record) {
  HIPPOCRYPT_TRY(const Bytes saved, saved_evaluation(run_folder));
  if (!saved.empty()) return result_by_private_scores(run_folder, saved);
  if (is_private(record)) return StoppedResult{};
  return result_by_exact_loss(run_folder, record);
}

}  // namespace hippocrypt::app
