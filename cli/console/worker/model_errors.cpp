// Scores the base model and the adapter as `eval` does, and lists the adapter's errors.

#include <algorithm>
#include <set>
#include "app/common/interrupt.hpp"
#include "app/common/text_table.hpp"
#include "app/config/site_config.hpp"
#include "app/inference/extraction/known_facts.hpp"
#include "app/inference/scoring/evaluation.hpp"
#include "app/inference/scoring/label_outcome.hpp"
#include "app/runs/invocation.hpp"
#include "app/runs/trained_notes.hpp"
#include "base/file.hpp"
#include "base/utf8.hpp"
#include "cli/console/routes.hpp"
#include "cli/console/study_folder.hpp"
#include "cli/console/worker/works.hpp"
#include "cli/support/app_names.hpp"
#include "notes/fact_place.hpp"

namespace hippocrypt::cli {
namespace {

struct ScoresAndErrors {
  Json scores;
  std::string errors;  ///< CSV
};

std::string error_row(const ScoredNotes& scored, std::size_t note,
                      std::initializer_list<std::string_view> cells) {
  const auto& [patient, id] = scored.keys[note];
  // Without a patient, a note's number among that patient's says nothing.
  const std::string name =
      patient.empty() && id == "1" ? "line " + std::to_string(scored.notes[note].line) : id;
  std::string row = csv_text_cell(patient) + ',' + csv_text_cell(name);
  for (const std::string_view cell : cells) row += ',' + csv_text_cell(cell);
  return row + '\n';
}

/// Returns whole characters around the first place of `value`, or the document's beginning.
std::string passage_around(std::string_view document, std::string_view value) {
  constexpr std::size_t before = 60, length = 200;
  const std::size_t place = document.find(value);
  std::size_t begin = place == std::string_view::npos ? 0 : place - std::min(place, before);
  while (begin > 0 && utf8_sequence_size(document.substr(begin)) == 0) --begin;
  std::string_view passage = document.substr(begin, length);
  passage.remove_suffix(unfinished_utf8_suffix(passage));
  return (begin > 0 ? "…" : "") + std::string{passage} +
         (begin + length < document.size() ? "…" : "");
}

/// Returns each fact of `these` that `others` lack, as strict F1 compares them.
std::vector<notes::Fact> facts_beyond(const std::vector<notes::Fact>& these,
                                      const std::vector<notes::Fact>& others) {
  std::set<std::pair<std::string, std::string>> seen;
  for (const notes::Fact& fact : others) seen.emplace(fact.kind, notes::same_value_key(fact.value));
  std::vector<notes::Fact> beyond;
  for (const notes::Fact& fact : these) {
    if (seen.emplace(fact.kind, notes::same_value_key(fact.value)).second) beyond.push_back(fact);
  }
  return beyond;
}

std::string fact_errors(const ScoredNotes& scored, const KnownFacts& known,
                        const std::vector<FactAnswer>& answers) {
  std::string table = "patient,note,error,kind,value,passage\n";
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const KnownNote& note = known.notes[i];
    std::vector<notes::Fact> found;
    for (const FoundFact& one : answers[i].facts) found.push_back(one.fact);
    const auto add = [&](const char* error, const std::vector<notes::Fact>& facts) {
      for (const notes::Fact& fact : facts) {
        table +=
            error_row(scored, note.note,
                      {error, fact.kind, fact.value, passage_around(note.document, fact.value)});
      }
    };
    add("missed", facts_beyond(note.reference.facts, found));
    add("wrong", facts_beyond(found, note.reference.facts));
  }
  return table;
}

std::string label_errors(const ScoredNotes& scored, const KnownLabels& known) {
  const auto names = [&known](const std::vector<std::size_t>& labels) {
    std::string text;
    for (const std::size_t label : labels)
      text += (text.empty() ? "" : "; ") + known.task.labels[label];
    return text;
  };
  std::string table = "patient,note,expected,predicted,passage\n";
  for (const LabelCase& one : known.cases) {
    if (one.truth == one.chosen) continue;
    const std::string_view document = notes::document_of(scored.notes[one.note], known.task);
    table += error_row(scored, one.note,
                       {names(one.truth), names(one.chosen), passage_around(document, "")});
  }
  return table;
}

Result<ScoresAndErrors> evaluate_facts(const EvaluationPlan& plan, std::size_t batch,
                                       JobProgress& progress) {
  HIPPOCRYPT_TRY(const KnownFacts known, known_facts(plan.scored.notes, plan.task));
  std::vector<FactOutcome> outcomes;
  std::vector<FactAnswer> answers;
  for (const EvaluatedModel& model : plan.models) {
    HIPPOCRYPT_TRY(const auto session, ModelSession::open(model.options, interrupt_flag()));
    progress.begin(model.name, known.notes.size());
    HIPPOCRYPT_TRY(answers, predict_facts(*session, plan.scored.notes, known,
                                          {plan.task, batch, false}, progress, interrupt_flag()));
    outcomes.emplace_back(score_facts(known, answers, 0)).name = model.name;
  }
  Json scores = outcomes_json(outcomes, known.notes.size());
  scores["notes_without_facts"] = known.unusable;
  scores["facts_of_other_kinds"] = known.outside;
  return ScoresAndErrors{std::move(scores), fact_errors(plan.scored, known, answers)};
}

Result<ScoresAndErrors> evaluate_labels(const EvaluationPlan& plan, std::size_t batch,
                                        JobProgress& progress) {
  std::vector<LabelOutcome> outcomes;
  for (const EvaluatedModel& model : plan.models) {
    HIPPOCRYPT_TRY(KnownLabels known, known_labels(plan.scored.notes, plan.task));
    HIPPOCRYPT_TRY(const auto session, ModelSession::open(model.options, interrupt_flag()));
    progress.begin(model.name, known.notes);
    HIPPOCRYPT_TRY_VOID(
        predict_labels(*session, plan.scored.notes, batch, known, progress, interrupt_flag()));
    outcomes.push_back({model.name, std::move(known)});
  }
  return ScoresAndErrors{label_outcomes_json(outcomes),
                         label_errors(plan.scored, outcomes.back().known)};
}

Result<ScoredNotes> heldout_notes_of(const std::filesystem::path& adapter) {
  HIPPOCRYPT_TRY(const auto config, config_of_adapter(adapter));
  HIPPOCRYPT_TRY(ScoredNotes scored, read_scored_notes(note_sources(config), ScoredPart::heldout));
  if (is_federated(adapter.parent_path())) return scored;
  HIPPOCRYPT_TRY(const auto warnings, check_evaluated_notes(adapter.parent_path(), config));
  scored.warnings.insert(scored.warnings.end(), warnings.begin(), warnings.end());
  return scored;
}

}  // namespace

Result<federation::FederationConfig> config_of_adapter(const std::filesystem::path& adapter) {
  if (!is_federated(adapter.parent_path())) return config_of_run(adapter.parent_path(), {});
  if (!is_there(hospital_site_file)) {
    return Error{
        Errc::invalid_config,
        "this folder has no held-out notes of the run; choose a file of notes with their answers"};
  }
  HIPPOCRYPT_TRY(const auto site, load_site(hospital_site_file, {}));
  return load_federation_of(site);
}

Result<Json> evaluation_work(const Json& request, const Job& job, JobProgress& progress) {
  const bool has_facts = text_in(request, "task") == "extraction";
  const Json source = field_in(request, "notes");
  EvaluationOptions options;
  options.type = has_facts ? notes::TaskType::extraction : notes::TaskType::classification;
  options.model.adapter = text_in(request, "adapter");
  options.model.on_notice = [&progress](const std::string& line) { progress.note(line); };
  options.reading = reading_in(source);
  if (!source.is_null()) options.data = {text_in(source, "path")};
  HIPPOCRYPT_TRY(EvaluationPlan plan, plan_evaluation(options));
  if (source.is_null()) {
    HIPPOCRYPT_TRY(plan.scored, heldout_notes_of(options.model.adapter));
  }
  for (const std::string& warning : plan.scored.warnings) progress.note("warning: " + warning);
  plan.models.back().name = "fine-tuned";
  HIPPOCRYPT_TRY(auto found,
                 (has_facts ? evaluate_facts : evaluate_labels)(plan, options.batch, progress));
  HIPPOCRYPT_TRY_VOID(
      write_file_atomically(job.table_file(), as_bytes(found.errors), Readers::owner));
  found.scores["scored"] = plan.scored.are_heldout ? "heldout" : "all";
  return std::move(found.scores);
}

}  // namespace hippocrypt::cli
