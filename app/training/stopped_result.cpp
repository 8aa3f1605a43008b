#include "app/training/stopped_result.hpp"

#include <algorithm>
#include <cmath>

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

/// Returns the newest held-out loss of a round after the best one. It is infinite if nothing speaks
/// for the last state, and NaN if no later round was measured.
double loss_after_best(std::uint32_t best_round, const std::filesystem::path& folder,
                       const federation::RunRecord& record) {
  const auto metrics = read_run_metrics(folder);
  // A killed `train` may have measured rounds after its last checkpoint.
  if (!metrics || best_round > record.rounds) return HUGE_VAL;
  const auto losses = curve_points(learning_curve(*metrics, record), &RoundLosses::heldout);
  if (losses.empty()) return HUGE_VAL;
  return losses.back().x > best_round ? losses.back().y : events::unknown;
}

}  // namespace

Result<StoppedResult> choose_stopped_result(const std::filesystem::path& run_folder,
                                            federation::RunRecord& record) {
  HIPPOCRYPT_TRY(const Bytes saved, saved_evaluation(run_folder));
  StoppedResult result;
  if (!saved.empty()) {
    HIPPOCRYPT_TRY(const auto tracker, federation::EvaluationTracker::read(saved));
    result.evaluation = tracker.choose(result.values);
  } else if (!is_private(record)) {
    HIPPOCRYPT_TRY(const auto best,
                   federation::BestModel::read(run_folder, record.steps_per_round));
    if (best.choose(loss_after_best(best.round(), run_folder, record), record))
      result.values = best.values();
    record.rounds = std::max(record.rounds, record.kept_round);
  }
  return result;
}

}  // namespace hippocrypt::app
