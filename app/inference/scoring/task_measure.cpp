#include "app/inference/scoring/task_measure.hpp"

#include "app/inference/extraction/known_facts.hpp"
#include "app/inference/scoring/known_labels.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t measured_batch = 32;

Result<TaskMeasure> strict_f1_measure(ModelSession& session, const notes::Task& task,
                                      std::span<const notes::Note> notes,
                                      ProgressListener& progress, const std::atomic<bool>& stop) {
  const auto known = known_facts(notes, task);
  if (!known) return Error{Errc::out_of_range, known.error().detail};
  HIPPOCRYPT_TRY(const auto answers,
                 predict_facts(session, notes, *known, {task, measured_batch}, progress, stop));
  const FactOutcome outcome = score_facts(*known, answers, 0);
  const auto interval = notes::f1_interval(outcome.patients, "", notes::Match::strict);
  return TaskMeasure{notes::score_of(notes::sum_of(outcome.counts()), notes::Match::strict).f1,
                     interval.low, interval.high, known->notes.size(), known->patients};
}

}  // namespace

Result<TaskMeasure> task_measure(ModelSession& session, const notes::Task& task,
                                 std::span<const notes::Note> notes, ProgressListener& progress,
                                 const std::atomic<bool>& stop) {
  HIPPOCRYPT_CHECK(task_measure_name(task) != nullptr);
  if (task.type == notes::TaskType::extraction) {
    return strict_f1_measure(session, task, notes, progress, stop);
  }
  auto known = known_labels(notes, task);
  if (!known) return Error{Errc::out_of_range, known.error().detail};
  HIPPOCRYPT_TRY_VOID(predict_labels(session, notes, measured_batch, *known, progress, stop));
  const LabelScores scores = score_labels(known->cases, task);
  const auto interval = scores.interval(&LabelFigures::macro_f1);
  return TaskMeasure{scores.all.macro_f1, interval.low, interval.high, known->notes,
                     known->patients};
}

}  // namespace hippocrypt::app
