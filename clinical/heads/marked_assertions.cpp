// The task "assertion": the mentions are given, and a head says whether each holds.

#include "clinical/extraction/assertion.hpp"
#include "clinical/extraction/assertion_scores.hpp"
#include "clinical/extraction/fact_task.hpp"
#include "clinical/extraction/known_facts.hpp"
#include "clinical/extraction/marked_mentions.hpp"
#include "clinical/heads/head_sequences.hpp"
#include "clinical/heads/trained_head.hpp"
#include "clinical/heads/window_batch.hpp"
#include "task/heads/head_tasks.hpp"

namespace hippocrypt::task {
namespace {

class MarkedMentionJudge final : public Predictor {
 public:
  MarkedMentionJudge(TaskModel& model, Request request)
      : model_{model}, request_{std::move(request)} {}

  Result<Predictions> predict(std::span<const Document> documents, ProgressListener& progress,
                              const std::atomic<bool>& stop) override {
    Predictions results;
    for (const Document& document : documents) {
      Prediction& result = results.emplace_back(Prediction{.windows = 1});
      auto spans = marked_mentions(*document.note, request_.task);
      std::ranges::stable_sort(spans, {},
                               [](const notes::Mention& one) { return one.span().begin; });
      for (const notes::Mention& mention : spans) {
        if (!has_kind(request_.task, mention.kind)) continue;
        const notes::TextPlace place = mention.span();
        // The annotators' own assertions must not reach the prediction.
        result.mentions.push_back(
            {asserted_kind(mention.kind, 0), std::string{text_at(document.text, place)}, place});
      }
    }
    HIPPOCRYPT_TRY_VOID(judge_assertions(model_, request_, documents, results, progress, stop));
    return results;
  }

 private:
  TaskModel& model_;
  Request request_;
};

/// A head judges mentions of any kind, also of one that its model does not find.
TaskConfig for_all_kinds(TaskConfig task) {
  task.kinds.clear();
  return task;
}

class MarkedAssertions final : public FactTask {
  const TaskType& type() const override { return assertion_type(); }

  Result<Sequences> sequences(const notes::Note& note,
                              const SequenceBuilder& builder) const override {
    return tagged_sequences(note, builder);
  }

  Result<std::unique_ptr<Predictor>> finder(TaskModel& model,
                                            const Request& request) const override {
    HIPPOCRYPT_TRY_VOID(check_assertion_head(model, "the model"));
    return std::unique_ptr<Predictor>{new MarkedMentionJudge{model, request}};
  }

  Result<std::size_t> longest_window(const TaskModel& model, const TaskConfig&) const override {
    return longest_encoder_window(model.config(), model.bundle().tokenizer);
  }

  Result<ScoredModel> question(const TaskModel&, const TaskConfig& own,
                               std::span<const notes::Note> notes,
                               const Request& request) const override {
    ScoredModel asked{request, {}};
    asked.request.task = for_all_kinds(own);
    HIPPOCRYPT_TRY(asked.documents, known_documents(notes, asked.request.task));
    return asked;
  }

  /// Counts each pair of a mention and one of the task's assertions as a fact.
  void count(const Request& request, const Document& document, const Prediction& prediction,
             std::span<double> counts) const override {
    AssertionCounts compared;
    std::vector<notes::Mention> found = prediction.mentions;
    keep_annotated(*document.note, found);
    compared.add(marked_mentions(*document.note, request.task), found, 0);
    for (const std::string& name : request.task.assertions) {
      const notes::FactCounts& own = compared.by_assertion[name];
      counts[0] += static_cast<double>(own.strict);
      counts[1] += static_cast<double>(own.found - own.strict);
      counts[2] += static_cast<double>(own.there - own.strict);
    }
  }

  Result<Report> report(const ReportInput& input) const override {
    HIPPOCRYPT_TRY(const KnownFacts known,
                   known_facts(input.scored.notes, for_all_kinds(input.request.task)));
    Report out{
        {{"version", report_version}, {"notes", known.notes.size()}, {"patients", known.patients}}};
    const auto add = [&out](const ScoredModel& model) {
      const Report own = assertion_report(model);
      out.json["models"].push_back(own.json);
      out.text += own.text;
    };
    if (const auto& table = input.table) {
      HIPPOCRYPT_TRY(auto documents, known_documents(input.scored.notes, {}));
      HIPPOCRYPT_TRY(auto answers, facts_in_table(*table, known, input.progress));
      add({input.request, std::move(documents), std::move(answers), table->path});
    }
    std::ranges::for_each(input.models, add);
    out.text += input.scope(known.notes.size(), known.patients) + "; F1 in percent\n";
    out.remark(known.unusable, "notes are left out, as they have no annotations or JSON of facts");
    return out;
  }

  Status check_input(const TaskModel& model, std::span<const notes::Note> input) const override {
    const auto is_marked = [&](const notes::Note& note) { return has_answer(note, model.task()); };
    return std::ranges::any_of(input, is_marked) ? Status{} : model_finds_no_mentions();
  }
};

}  // namespace

const Task& marked_assertions() {
  static const MarkedAssertions task;
  return task;
}

}  // namespace hippocrypt::task
