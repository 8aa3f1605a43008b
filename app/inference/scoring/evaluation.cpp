#include "app/inference/scoring/evaluation.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/inference/extraction/known_facts.hpp"
#include "app/inference/scoring/label_outcome.hpp"

namespace hippocrypt::app {
namespace {

class Evaluator {
 public:
  Evaluator(const EvaluationOptions& options, const EvaluationPlan& plan, const OpenSession& open,
            ProgressListener& progress, const std::atomic<bool>& stop)
      : options_{options}, plan_{plan}, open_{open}, progress_{progress}, stop_{stop} {}

  Result<Evaluation> of_facts(const std::optional<PredictionTable>& table) const {
    HIPPOCRYPT_TRY(KnownFacts known, known_facts(plan_.scored.notes, plan_.task));
    // --kind has removed the other kinds from the notes, so predictions of them are no mistakes.
    if (!options_.reading.kinds.empty()) known.scored_kinds = known.kinds;
    std::vector<FactOutcome> outcomes;
    if (table) {
      HIPPOCRYPT_TRY(const auto answers, facts_in_table(*table, known, progress_));
      outcomes.push_back(score_facts(known, answers, options_.threshold));
      outcomes.back().name = table->path;
      if (!table->places.contains("begin") && !table->rows.empty())
        outcomes.back().mentions.clear();
    }
    for (const EvaluatedModel& model : plan_.models) {
      HIPPOCRYPT_TRY(const auto answers, ask_for_facts(model, known));
      outcomes.push_back(score_facts(known, answers, options_.threshold));
      outcomes.back().name = model.name;
    }
    Evaluation out{outcomes_json(outcomes, known.notes.size()),
                   outcomes_text(outcomes, detailed())};
    out.text += scope(known.notes.size(), known.patients) + "; F1 in percent";
    if (options_.threshold > 0) out.text += fmt::format(", at threshold {}", options_.threshold);
    out.text += '\n';
    out.json["threshold"] = options_.threshold;
    out.json["notes_without_facts"] = known.unusable;
    out.json["facts_of_other_kinds"] = known.outside;
    remark(known.unusable, "notes are left out, as they have no annotations or JSON of facts", out);
    remark(known.outside, "facts of the notes are left out, as the task lacks their kinds", out);
    const FactOutcome& shown = outcomes[detailed()];
    remark(shown.outside, "predicted facts are left out, as their kinds are not scored", out);
    remark(shown.unanswered, "of the notes have prompts that are too long for the model", out);
    remark(shown.cut_short, "notes may lack facts, as an answer reached its token limit", out);
    return out;
  }

  Result<Evaluation> of_labels(const std::optional<PredictionTable>& table) const {
    std::vector<LabelOutcome> outcomes;
    if (table) {
      HIPPOCRYPT_TRY(auto known, labels_in_table(*table, plan_.scored.notes, options_.task));
      outcomes.push_back({table->path, std::move(known)});
    }
    for (const EvaluatedModel& model : plan_.models) {
      HIPPOCRYPT_TRY(auto known, ask_for_labels(model));
      outcomes.push_back({model.name, std::move(known)});
    }
    const KnownLabels& known = outcomes.front().known;
    Evaluation out{label_outcomes_json(outcomes), {}};
    const bool is_by_patient = table && table->is_by_patient;
    out.json["unit"] = is_by_patient ? "patient" : "note";
    out.text =
        fmt::format("{}{}, with {} {}; in percent, except Brier score and log loss\n",
                    label_outcomes_text(out.json, detailed()), scope(known.notes, known.patients),
                    known.task.multi_label ? "any number of labels" : "one label",
                    is_by_patient ? "a patient" : "a note");
    remark(known.unusable, "notes are left out, as they have no usable label", out);
    remark(known.outside, "values of the notes are not among the labels", out);
    return out;
  }

  static void remark(std::size_t count, const char* what, Evaluation& out) {
    if (count > 0) out.text += fmt::format("{} {}\n", count, what);
  }

 private:
  /// Returns the place of the first adapter, or of the only model.
  std::size_t detailed() const { return plan_.models.size() > 1 && !options_.skips_base ? 1 : 0; }

  std::string scope(std::size_t notes, std::size_t patients) const {
    return fmt::format("{} notes of {} {}patients", notes, patients,
                       plan_.scored.are_heldout ? "held-out " : "");
  }

  Result<std::vector<FactAnswer>> ask_for_facts(const EvaluatedModel& model,
                                                const KnownFacts& known) const {
    HIPPOCRYPT_TRY(const auto session, open_(model.options));
    FactFinder::Options asking{model.task, options_.batch, options_.is_free};
    progress_.begin(model.name, known.notes.size());
    HIPPOCRYPT_TRY(auto answers,
                   predict_facts(*session, plan_.scored.notes, known, std::move(asking), progress_,
                                 stop_, options_.task.window));
    progress_.end(fmt::format("{} notes", known.notes.size()));
    return answers;
  }

  Result<KnownLabels> ask_for_labels(const EvaluatedModel& model) const {
    notes::Task task = model.task.is_declared() ? model.task : plan_.task;
    if (task.labels != plan_.task.labels || task.multi_label != plan_.task.multi_label) {
      return Error{Errc::mismatch, fmt::format("'{}' has other labels than the first adapter; "
                                               "score the two one after the other",
                                               model.name)};
    }
    HIPPOCRYPT_TRY(const auto session, open_(model.options));
    if (!task.is_declared() || task == session->task()) {
      HIPPOCRYPT_TRY(task, classification_task(*session, options_.task));
    } else if (options_.task.window > 0) {
      task.window = options_.task.window;
    }
    HIPPOCRYPT_TRY(KnownLabels known, known_labels(plan_.scored.notes, task));
    progress_.begin(model.name, known.notes);
    HIPPOCRYPT_TRY_VOID(
        predict_labels(*session, plan_.scored.notes, options_.batch, known, progress_, stop_));
    progress_.end(fmt::format("{} notes", known.notes));
    return known;
  }

  const EvaluationOptions& options_;
  const EvaluationPlan& plan_;
  const OpenSession& open_;
  ProgressListener& progress_;
  const std::atomic<bool>& stop_;
};

}  // namespace

Result<Evaluation> evaluate(const EvaluationOptions& options, const EvaluationPlan& plan,
                            const OpenSession& open, ProgressListener& progress,
                            const std::atomic<bool>& stop) {
  std::optional<PredictionTable> table;
  if (!options.predictions.empty()) {
    HIPPOCRYPT_TRY(table, PredictionTable::read(options.predictions, plan.scored));
  }
  const Evaluator evaluator{options, plan, open, progress, stop};
  HIPPOCRYPT_TRY(Evaluation out, options.type == notes::TaskType::extraction
                                     ? evaluator.of_facts(table)
                                     : evaluator.of_labels(table));
  out.json["scored"] = plan.scored.are_heldout ? "heldout" : "all";
  out.json["notes_passed_over"] = plan.scored.passed_over;
  out.text += plan.scored.remarks;
  if (table) {
    out.json["rows_of_other_notes"] = table->other_rows;
    Evaluator::remark(table->other_rows, "rows of the table are about notes that are not scored",
                      out);
  }
  return out;
}

}  // namespace hippocrypt::app
