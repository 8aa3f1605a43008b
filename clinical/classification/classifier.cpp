// Gives documents of any length the probabilities of a task's labels. A document is read in
// windows, and all labels share one pass over each window.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "clinical/classification/label_scorer.hpp"
#include "clinical/classification/label_task.hpp"
#include "task/generation/tasks.hpp"

namespace hippocrypt::task {
namespace {

/// Windows join a batch until their keys and values take so much memory.
constexpr std::uint64_t window_cache_bytes = std::uint64_t{256} << 20;

Error no_room_for_a_window(std::size_t context) {
  return {Errc::invalid_config,
          fmt::format("the template and the labels leave no room for a note in the model's context "
                      "of {} tokens; use fewer or shorter labels, or a shorter template",
                      context)};
}

class Classifier final : public Predictor {
 public:
  Classifier(TaskModel& model, const Request& request, LabelScorer scorer,
             std::size_t template_tokens)
      : config_{model.config()},
        codec_{model.codec(request.task)},
        scorer_{std::move(scorer)},
        decoder_{model.task_decoder(request.task, config_->max_context)},
        batch_{request.batch},
        template_tokens_{template_tokens} {}

  Result<Predictions> predict(std::span<const Document> documents, ProgressListener& progress,
                              const std::atomic<bool>& stop) override;

 private:
  /// Fills `windows` and returns their prompts. The windows shrink until all fit the model.
  Result<std::vector<TokenIds>> cut(std::string_view document,
                                    std::vector<WindowLabels>& windows) const {
    const std::size_t room = config_->max_context - scorer_.answer_tokens();
    for (std::size_t limit = std::min<std::size_t>(codec_.task.window, room - template_tokens_);
         limit > 0; limit = limit * 7 / 8) {
      HIPPOCRYPT_TRY(const auto places, codec_.windows(document, limit));
      std::vector<TokenIds> prompts;
      windows.clear();
      for (const notes::TextPlace& place : places) {
        HIPPOCRYPT_TRY(TokenIds prompt, codec_.prompt(text_at(document, place)));
        if (prompt.size() > room) break;
        windows.push_back(
            {place, std::max(prompt.size(), template_tokens_ + 1) - template_tokens_});
        prompts.push_back(std::move(prompt));
      }
      if (prompts.size() == places.size()) return prompts;
    }
    return no_room_for_a_window(config_->max_context);
  }

  const model::ModelConfig& config_;
  TextCodec codec_;
  LabelScorer scorer_;
  model::Decoder decoder_;
  std::size_t batch_;
  std::size_t template_tokens_;  ///< with the beginning
};

Result<Predictions> Classifier::predict(std::span<const Document> documents,
                                        ProgressListener& progress, const std::atomic<bool>& stop) {
  const std::uint64_t token_bytes = model::KvCache::bytes_per_token(config_);
  Predictions results(documents.size());
  std::vector<TokenIds> batch;
  std::vector<WindowLabels*> waiting;
  std::uint64_t tokens = 0, finished = 0;  // since the last report of progress
  const auto score_batch = [&]() -> Status {
    HIPPOCRYPT_TRY(auto scores, scorer_.score(decoder_, batch, stop));
    for (std::size_t i = 0; i < batch.size(); ++i) waiting[i]->probabilities = std::move(scores[i]);
    progress.advance_tokens(std::exchange(finished, 0), std::exchange(tokens, 0));
    batch.clear();
    waiting.clear();
    return {};
  };
  for (std::size_t d = 0; d < documents.size(); ++d, ++finished) {
    HIPPOCRYPT_TRY(auto prompts, cut(documents[d].text, results[d].by_window));
    for (std::size_t w = 0; w < prompts.size(); ++w) {
      if (batch.size() == batch_ || tokens * token_bytes >= window_cache_bytes) {
        HIPPOCRYPT_TRY_VOID(score_batch());
      }
      tokens += prompts[w].size() + scorer_.answer_tokens();
      batch.push_back(std::move(prompts[w]));
      waiting.push_back(&results[d].by_window[w]);
    }
  }
  HIPPOCRYPT_TRY_VOID(score_batch());
  combine_windows(codec_.task, documents, results);
  return results;
}

}  // namespace

Result<std::unique_ptr<Predictor>> make_classifier(TaskModel& model, const Request& request) {
  HIPPOCRYPT_CHECK(!request.task.labels.empty() && request.task.window > 0 && request.batch > 0);
  HIPPOCRYPT_TRY(LabelScorer scorer, LabelScorer::create(model, request.task));
  HIPPOCRYPT_TRY(const TokenIds empty, model.codec(request.task).prompt(""));
  const std::size_t context = model.config()->max_context;
  if (empty.size() + scorer.answer_tokens() >= context) return no_room_for_a_window(context);
  return std::unique_ptr<Predictor>{
      new Classifier{model, request, std::move(scorer), empty.size()}};
}

}  // namespace hippocrypt::task
