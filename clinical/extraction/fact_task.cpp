#include "clinical/extraction/fact_task.hpp"

#include <fmt/ranges.h>
#include <map>
#include "base/utf8.hpp"
#include "clinical/extraction/assertion.hpp"
#include "clinical/extraction/assertion_scores.hpp"
#include "clinical/extraction/fact_mistakes.hpp"
#include "clinical/extraction/known_facts.hpp"
#include "clinical/extraction/link_scores.hpp"
#include "clinical/heads/trained_head.hpp"
#include "task/notes/prompt_pair.hpp"

namespace hippocrypt::task {
namespace {

std::vector<notes::Mention> scored_facts(const Document& document, const Prediction& prediction,
                                         const Request& request) {
  std::vector<notes::Mention> facts;
  facts.reserve(prediction.mentions.size());
  for (const notes::Mention& one : prediction.mentions) {
    if (one.confidence >= request.threshold.value_or(0)) facts.push_back(one);
  }
  keep_annotated(*document.note, facts);
  return facts;
}

std::vector<notes::Mention> facts_in(const Document& document, const TaskConfig& config) {
  return facts_of(*document.note, config).value_or(NoteFacts{}).facts;
}

/// Returns each fact once for each of its marked places, or else as it is.
std::vector<notes::Mention> placed_facts_in(const Document& document, const TaskConfig& config) {
  const NoteFacts known = facts_of(*document.note, config).value_or(NoteFacts{});
  std::map<std::pair<std::string, std::string>, std::vector<notes::TextPlace>> places;
  for (const notes::Mention& one : known.spans)
    places[{one.kind, notes::same_value_key(one.value)}].push_back(one.span());
  std::vector<notes::Mention> facts;
  for (const notes::Mention& fact : known.facts) {
    const auto& marked = places[{fact.kind, notes::same_value_key(fact.value)}];
    if (marked.empty()) facts.push_back(fact);
    for (const notes::TextPlace& place : marked) facts.emplace_back(fact).place = place;
  }
  return facts;
}

class AssertingPredictor final : public Predictor {
 public:
  AssertingPredictor(std::unique_ptr<Predictor> finder, TaskConfig learned, const Request& request)
      : finder_{std::move(finder)},
        learned_{std::move(learned)},
        judge_{request.assertion_model},
        batch_{request.batch} {}

  Result<Predictions> predict(std::span<const Document> documents, ProgressListener& progress,
                              const std::atomic<bool>& stop) override {
    HIPPOCRYPT_TRY(Predictions results, finder_->predict(documents, progress, stop));
    if (judge_) {
      ProgressListener silent;
      HIPPOCRYPT_TRY_VOID(judge_assertions(*judge_, {.task = judge_->task(), .batch = batch_},
                                           documents, results, silent, stop));
    }
    for (Prediction& result : results) {
      for (notes::Mention& found : result.mentions) {
        AssertionSet taught = assertions_taught_by(learned_, found.kind);
        if (judge_ && found.place) taught |= assertion_set(judge_->task().assertions);
        found.assertion = assertion_text(found.kind, taught);
      }
    }
    return results;
  }

 private:
  std::unique_ptr<Predictor> finder_;
  TaskConfig learned_;
  std::shared_ptr<TaskModel> judge_;
  std::size_t batch_;
};

/// Returns the facts of the notes that a report compares with predictions.
Result<KnownFacts> reported_facts(const ReportInput& input) {
  TaskConfig task = input.request.task;
  if (input.request.assertion_model) task.assertions = taught_assertions(input.request);
  HIPPOCRYPT_TRY(KnownFacts known, known_facts(input.scored.notes, task));
  // Predictions of kinds that were removed from the notes are no mistakes.
  if (input.has_filtered_kinds) {
    known.scored_kinds = input.scored.kinds_passed_over;
    known.scored_kinds.insert(known.kinds.begin(), known.kinds.end());
  }
  return known;
}

void add_detail_scores(const ReportInput& input, Report& out) {
  for (std::size_t i = 0; i < input.models.size(); ++i) {
    const auto add = [&](const Report& own) {
      out.json["models"][i].update(own.json);
      if (i == input.detailed) out.text += own.text;
    };
    const ScoredModel& model = input.models[i];
    if (!taught_assertions(model.request).empty()) add(assertion_report(model));
    if (!model.request.task.links.empty()) add(link_report(model));
  }
}

}  // namespace

std::unique_ptr<Predictor> with_assertions(std::unique_ptr<Predictor> finder, TaskConfig learned,
                                           const Request& request) {
  return std::make_unique<AssertingPredictor>(std::move(finder), std::move(learned), request);
}

Result<std::unique_ptr<Predictor>> FactTask::predictor(TaskModel& model,
                                                       const Request& request) const {
  if (request.assertion_model)
    HIPPOCRYPT_TRY_VOID(check_assertion_head(*request.assertion_model, "the model of --assertion"));
  HIPPOCRYPT_TRY(auto own, finder(model, request));
  return with_assertions(std::move(own), model.task(), request);
}

void FactTask::count(const Request& request, const Document& document, const Prediction& prediction,
                     std::span<double> counts) const {
  const notes::FactCounts all =
      notes::sum_of(notes::compare_facts(document.text, facts_in(document, request.task),
                                         scored_facts(document, prediction, request)));
  counts[0] += static_cast<double>(all.strict);
  counts[1] += static_cast<double>(all.found - all.strict);
  counts[2] += static_cast<double>(all.there - all.strict);
}

void FactTask::assume_counts(const Request& request, const Document& document, bool,
                             std::span<double> counts) const {
  const double half = static_cast<double>(facts_in(document, request.task).size()) / 2;
  for (double& cell : counts) cell += half;
}

bool FactTask::has_answer(const notes::Note& note, const TaskConfig& config) const {
  return facts_of(note, config).has_value();
}

Result<Documents> FactTask::known_documents(std::span<const notes::Note> notes,
                                            const TaskConfig& config) const {
  HIPPOCRYPT_TRY(const KnownFacts known, known_facts(notes, config));
  Documents documents;
  for (const KnownNote& one : known.notes) documents.push_back({&notes[one.note], one.document});
  return documents;
}

Result<TaskConfig> FactTask::settle(const TaskModel& model, std::vector<std::string> kinds,
                                    std::uint32_t window) const {
  TaskConfig task = model.task();
  if (!type_of(task).has_answers) task = {type().name};
  if (task.type != type().name) {
    return Error{
        Errc::invalid_config,
        fmt::format(
            "the adapter was trained for {0}; use `hippocrypt {1}` or `hippocrypt eval {0}`",
            task.type, type_of(task).command)};
  }
  for (const std::string& kind : kinds) {
    if (has_kind(task, kind) &&
        (task.kinds.empty() || (assertions_of_kind(kind) & ~assertions_taught_by(task)) == 0))
      continue;
    return Error{
        Errc::invalid_config,
        fmt::format("{} was not trained on the kind '{}'; choose among {}", model.learner(),
                    shown(kind), shown(fmt::format("{}", fmt::join(task.kinds, ", ")), 400))};
  }
  if (!kinds.empty()) task.kinds = std::move(kinds);
  if (task.kinds.empty() && type().has_key("kinds"))
    task.kinds.assign(notes::fact_kinds.begin(), notes::fact_kinds.end());
  HIPPOCRYPT_TRY(const std::size_t longest, longest_window(model, task));
  if (window > longest) {
    return Error{
        Errc::invalid_config,
        fmt::format("a window of {} tokens leaves the model no room for its {}; give "
                    "--window {} or less",
                    window, model.config()->is_encoder() ? "special tokens" : "answer", longest)};
  }
  if (window > 0) task.window = window;
  if (task.window == 0) {
    task.window = static_cast<std::uint32_t>(std::min(type().lengths.window, longest));
  }
  return task;
}

Result<ScoredModel> FactTask::question(const TaskModel& model, const TaskConfig& own,
                                       std::span<const notes::Note> notes,
                                       const Request& request) const {
  HIPPOCRYPT_TRY(ScoredModel asked, Task::question(model, own, notes, request));
  asked.request.threshold = request.threshold.value_or(model.default_threshold());
  TaskConfig& task = asked.request.task = own;
  const std::uint32_t window = request.flags.window;
  if (own.window > 0) {
    if (window == 0) return asked;
    HIPPOCRYPT_TRY_VOID(settle(model, own.kinds, window));
    task.window = window;
    return asked;
  }
  // A model without a record is asked with the notes' own prompts, and for the kinds that `extract`
  // asks for. Only notes with a scheme of their own, in any split, choose the kinds.
  std::set<std::string> kinds{request.flags.kinds.begin(), request.flags.kinds.end()};
  for (Document& document : asked.documents) {
    for (const notes::Mention& fact : facts_in(document, request.task)) kinds.insert(fact.kind);
    const std::string& prompt = document.note->prompt;
    if (!prompt.ends_with(notes::facts_question)) document.own_prompt = prompt;
  }
  const auto is_usual = [](const std::string& kind) {
    return std::ranges::count(notes::fact_kinds, kind) > 0;
  };
  if (!model.task().kinds.empty() || std::ranges::all_of(kinds, is_usual)) kinds.clear();
  HIPPOCRYPT_TRY(task, settle(model, {kinds.begin(), kinds.end()}, window));
  return asked;
}

Result<Report> FactTask::report(const ReportInput& input) const {
  const Request& detailed = input.table ? input.request : input.models[input.detailed].request;
  const double threshold = detailed.threshold.value_or(0);
  HIPPOCRYPT_TRY(const KnownFacts known, reported_facts(input));
  std::vector<FactOutcome> outcomes;
  if (const auto& table = input.table) {
    HIPPOCRYPT_TRY(const auto answers, facts_in_table(*table, known, input.progress));
    outcomes.emplace_back(score_facts(known, answers, threshold)).name = table->path;
    if (!table->places.contains("begin") && !table->rows.empty()) outcomes.back().mentions.clear();
  }
  for (const ScoredModel& model : input.models) {
    const double own = model.request.threshold.value_or(0);
    outcomes.emplace_back(score_facts(known, model.predictions, own)).name = model.name;
  }
  Report out{outcomes_json(outcomes, known.notes.size()),
             outcomes_text(outcomes, input.detailed, input.is_brief)};
  add_detail_scores(input, out);
  out.text += input.scope(known.notes.size(), known.patients) + "; F1 in percent";
  if (threshold > 0) out.text += fmt::format(", at threshold {}", threshold);
  out.text += '\n';
  out.json["threshold"] = threshold;
  out.json["notes_without_facts"] = known.unusable;
  out.json["facts_of_other_kinds"] = known.outside;
  out.remark(known.unusable, "notes are left out, as they have no annotations or JSON of facts");
  out.remark(known.outside, "facts of the notes are left out, as the task lacks their kinds");
  const FactOutcome& shown = outcomes[input.detailed];
  out.remark(shown.outside, "predicted facts are left out, as their kinds are not scored");
  out.remark(shown.unanswered, "of the notes have prompts that are too long for the model");
  out.remark(shown.cut_short, "notes may lack facts, as an answer reached its token limit");
  return out;
}

std::vector<Mistake> FactTask::mistakes(const Request& request, const Document& document,
                                        const Prediction& prediction) const {
  std::vector<Mistake> all = fact_mistakes(document.text, placed_facts_in(document, request.task),
                                           scored_facts(document, prediction, request));
  for (Mistake& one : link_mistakes(request, document, prediction)) all.push_back(std::move(one));
  return all;
}

}  // namespace hippocrypt::task
