// Finds a document's labels with a head that classifies each of its windows.

#include "clinical/classification/label_task.hpp"
#include "clinical/heads/head_probabilities.hpp"
#include "clinical/heads/head_sequences.hpp"
#include "clinical/heads/names/name_head.hpp"
#include "clinical/heads/names/name_matcher.hpp"
#include "clinical/heads/names/name_predictor.hpp"
#include "clinical/heads/trained_head.hpp"
#include "task/heads/head_tasks.hpp"

namespace hippocrypt::task {
namespace {

class WindowClassifier final : public Predictor {
 public:
  WindowClassifier(TaskModel& model, Request request)
      : model_{model}, request_{std::move(request)} {}

  Result<Predictions> predict(std::span<const Document> documents, ProgressListener& progress,
                              const std::atomic<bool>& stop) override {
    Predictions results(documents.size());
    const auto classify = [&](const WindowBatch& packed) -> Status {
      HIPPOCRYPT_TRY(const auto probabilities, head_probabilities(model_, packed));
      for (std::size_t i = 0; i < packed.windows.size(); ++i) {
        const PackedWindow& window = packed.windows[i];
        const auto words = window.words();
        const auto row = probabilities.row(i);
        results[window.document].by_window.push_back(
            {{words.front().place.begin, words.back().place.end},
             window.cut->tokens_of(window.index).size(),
             {row.begin(), row.end()}});
      }
      return {};
    };
    HIPPOCRYPT_TRY_VOID(pack_windows(model_, request_, documents, classify, progress, stop));
    combine_windows(request_.task, documents, results);
    return results;
  }

 private:
  TaskModel& model_;
  Request request_;
};

class PooledLabels final : public LabelTask {
  Result<Sequences> sequences(const notes::Note& note,
                              const SequenceBuilder& builder) const override {
    const TaskConfig& task = builder.codec.task;
    HIPPOCRYPT_TRY(Sequences windows, labelled_sequences(note, builder));
    if (!task.matches_names() || windows.empty()) return windows;
    if (!builder.matcher) builder.matcher = std::make_shared<const NameMatcher>(task);
    const auto matches = std::make_shared<const NameMatches>(
        builder.matcher->match(document_of(note, task)).matches);
    for (TokenSequence& window : windows) window.matches = matches;
    return windows;
  }

  Result<std::unique_ptr<Predictor>> predictor(TaskModel& model,
                                               const Request& request) const override {
    if (model.task().matches_names()) return make_name_predictor(model, request);
    if (model.trained_head() != nullptr) return make_head_predictor(model, request);
    // A window as long as the context must still leave room for the special tokens.
    Request fitted = request;
    fitted.task.window = std::min(request.task.window, model.task().window);
    return std::unique_ptr<Predictor>{new WindowClassifier{model, std::move(fitted)}};
  }
};

}  // namespace

std::unique_ptr<const Head> make_case_head(const TaskConfig& task, std::span<const float> further,
                                           double rate) {
  if (task.matches_names()) return std::make_unique<NameHead>(task, further, rate);
  return std::make_unique<CaseHead>(task);
}

const Task& pooled_labels() {
  static const PooledLabels task;
  return task;
}

}  // namespace hippocrypt::task
