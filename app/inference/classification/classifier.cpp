#include "app/inference/classification/classifier.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "app/inference/classification/label_scorer.hpp"
#include "federation/client/data/hospital_data.hpp"
#include "notes/windows.hpp"

namespace hippocrypt::app {
namespace {

/// Windows join a batch until their keys and values take so much memory.
constexpr std::uint64_t window_cache_bytes = std::uint64_t{256} << 20;

Error no_room_for_a_window(std::size_t context) {
  return {Errc::invalid_config,
          fmt::format("the template and the labels leave no room for a note in the model's context "
                      "of {} tokens; use fewer or shorter labels, or a shorter template",
                      context)};
}

}  // namespace

struct Classifier::State {
  const ModelSession& session;
  Options options;
  LabelScorer scorer;
  model::Decoder decoder;
  TokenIds beginning;
  std::size_t template_tokens = 0;  ///< with the beginning

  std::size_t context() const { return session.config()->max_context; }

  /// Returns the tokens that training puts before a window's answer.
  Result<TokenIds> prompt_of(std::string_view window) const {
    const std::string text = notes::prompt_of(options.task, notes::with_line_feeds(window));
    HIPPOCRYPT_TRY(TokenIds tokens, session.bundle().tokenizer.encode(text));
    tokens.insert(tokens.begin(), beginning.begin(), beginning.end());
    return tokens;
  }

  /// Fills `windows` and returns their prompts. The windows shrink until all fit the model.
  Result<std::vector<TokenIds>> cut(std::string_view document,
                                    std::vector<WindowLabels>& windows) const {
    const auto count = [this](std::string_view piece) -> Result<std::size_t> {
      HIPPOCRYPT_TRY(const TokenIds tokens, session.bundle().tokenizer.encode(piece));
      return tokens.size();
    };
    const std::size_t room = context() - scorer.answer_tokens();
    for (std::size_t limit = std::min<std::size_t>(options.task.window, room - template_tokens);
         limit > 0; limit = limit * 7 / 8) {
      HIPPOCRYPT_TRY(const auto places, notes::cut_windows(document, limit, count));
      std::vector<TokenIds> prompts;
      windows.clear();
      for (const notes::TextPlace& place : places) {
        HIPPOCRYPT_TRY(TokenIds prompt,
                       prompt_of(document.substr(place.begin, place.end - place.begin)));
        if (prompt.size() > room) break;
        windows.push_back({place, std::max(prompt.size(), template_tokens + 1) - template_tokens});
        prompts.push_back(std::move(prompt));
      }
      if (prompts.size() == places.size()) return prompts;
    }
    return no_room_for_a_window(context());
  }
};

Classifier::Classifier(std::unique_ptr<State> state) : state_{std::move(state)} {}
Classifier::~Classifier() = default;

const notes::Task& Classifier::task() const { return state_->options.task; }

Result<std::unique_ptr<Classifier>> Classifier::create(ModelSession& session,
                                                       const Options& options) {
  HIPPOCRYPT_CHECK(!options.task.labels.empty() && options.task.window > 0 && options.batch > 0);
  HIPPOCRYPT_TRY(LabelScorer scorer, LabelScorer::create(session, options.task));
  const federation::TextCodec codec{session.bundle().tokenizer, session.bundle().special};
  const std::size_t context = session.config()->max_context;
  std::unique_ptr<State> state{
      new State{session, options, std::move(scorer), session.decoder(context), codec.beginning()}};
  HIPPOCRYPT_TRY(const TokenIds empty, state->prompt_of(""));
  state->template_tokens = empty.size();
  if (empty.size() + state->scorer.answer_tokens() >= context) return no_room_for_a_window(context);
  return std::unique_ptr<Classifier>{new Classifier{std::move(state)}};
}

Result<std::vector<DocumentLabels>> Classifier::classify(
    std::span<const std::string_view> documents, ProgressListener& progress,
    const std::atomic<bool>& stop) {
  const State& state = *state_;
  const std::uint64_t token_bytes = model::KvCache::bytes_per_token(state.session.config());
  std::vector<DocumentLabels> results(documents.size());
  std::vector<TokenIds> batch;
  std::vector<WindowLabels*> waiting;
  std::uint64_t tokens = 0, finished = 0;  // since the last report of progress
  const auto score_batch = [&]() -> Status {
    HIPPOCRYPT_TRY(auto scores, state.scorer.score(state.decoder, batch, stop));
    for (std::size_t i = 0; i < batch.size(); ++i) waiting[i]->probabilities = std::move(scores[i]);
    progress.advance_tokens(std::exchange(finished, 0), std::exchange(tokens, 0));
    batch.clear();
    waiting.clear();
    return {};
  };
  for (std::size_t d = 0; d < documents.size(); ++d, ++finished) {
    HIPPOCRYPT_TRY(auto prompts, state.cut(documents[d], results[d].windows));
    for (std::size_t w = 0; w < prompts.size(); ++w) {
      if (batch.size() == state.options.batch || tokens * token_bytes >= window_cache_bytes) {
        HIPPOCRYPT_TRY_VOID(score_batch());
      }
      tokens += prompts[w].size() + state.scorer.answer_tokens();
      batch.push_back(std::move(prompts[w]));
      waiting.push_back(&results[d].windows[w]);
    }
  }
  HIPPOCRYPT_TRY_VOID(score_batch());
  for (DocumentLabels& result : results) {
    result.probabilities = combine(result.windows, task().multi_label);
  }
  return results;
}

}  // namespace hippocrypt::app
