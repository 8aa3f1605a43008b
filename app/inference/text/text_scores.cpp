#include "app/inference/text/text_scores.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "base/guarded_call.hpp"
#include "model/inference/perplexity.hpp"
#include "task/task.hpp"

namespace hippocrypt::app {
namespace {

Error too_short_to_score() {
  return Error{Errc::out_of_range, "the text is too short to predict any token"};
}

Result<std::vector<model::Tokens>> scoring_windows(const ModelSession& session,
                                                   std::span<const std::string> texts,
                                                   std::size_t window) {
  constexpr std::size_t usual_window = 512;
  const std::size_t context = session.config()->max_context;
  if (window == 0) window = std::min(usual_window, context);
  if (window < 2 || window > context) {
    return Error{Errc::invalid_config,
                 fmt::format("the window must have from 2 to {} tokens, the model's context length",
                             context)};
  }
  std::vector<model::Tokens> documents;
  for (const std::string& text : texts) {
    HIPPOCRYPT_TRY(auto tokens, session.bundle().tokenizer.encode(text));
    documents.push_back(std::move(tokens));
  }
  auto windows = model::windows_of(documents, window, session.start_token());
  if (windows.empty()) return too_short_to_score();
  return windows;
}

}  // namespace

Result<Score> score_in_windows(ModelSession& session, std::span<const std::string> texts,
                               const ScoreOptions& options) {
  HIPPOCRYPT_TRY(const auto windows, scoring_windows(session, texts, options.window));
  ScoreOptions::Progress progress{.windows = windows.size()};
  const auto all = static_cast<double>(windows.size());
  Status told;
  const auto tell = [&] {
    if (options.on_progress) {
      told = guarded_call("on_progress", [&] {
        options.on_progress(progress);
        return Status{};
      });
    }
    return told.has_value() && !options.stop.stop_requested();
  };
  double batch_share = 0;
  const auto continues = [&](std::size_t done) {
    while (progress.windows_done < done) {
      progress.tokens_done += windows[progress.windows_done++].size();
    }
    progress.share_done = static_cast<double>(done) / all;
    batch_share =
        static_cast<double>(model::batch_end(windows, done, options.batch_tokens) - done) / all;
    return tell();
  };
  const Error stopped{Errc::cancelled, "stopped before the text's end"};
  const model::ParameterCounts counts = model::parameter_counts(session.config());
  federation::HospitalOracle& backend = session.oracle().hospital_oracle();
  backend.set_listener([&](double weights) {
    progress.share_done +=
        batch_share * weights / static_cast<double>(counts.frozen + counts.embedding);
    return tell() ? Status{} : stopped;
  });
  Result<model::PerplexityReport> report = stopped;
  if (continues(0)) {
    report = model::perplexity(session.transformer(), session.adapter(), windows,
                               options.batch_tokens, continues);
  }
  backend.set_listener({});
  if (!told) return told.error();
  if (!report) return report.error();
  return Score{report->mean_nll, report->tokens, report->predicted,
               std::move(report->window_mean_nll)};
}

Result<Score> score_answers(ModelSession& session, std::span<const notes::Note> input,
                            ProgressListener& progress, const std::atomic<bool>& stop) {
  const task::TextCodec codec = session.codec(session.task());
  task::SequenceReport report;
  HIPPOCRYPT_TRY(const auto prefix, session.batch_prefix(codec.task));
  const std::size_t room = session.config()->max_context - (prefix ? prefix->tokens.size() : 0);
  const task::SequenceBuilder builder{codec, false, room, report};
  Score score;
  double sum = 0;
  for (const notes::Note& note : input) {
    if (stop) return Error{Errc::cancelled, "stopped before the last note"};
    HIPPOCRYPT_TRY(const task::Sequences sequences,
                   task::task_of(codec.task).sequences(note, builder));
    for (const task::TokenSequence& sequence : sequences) {
      model::Batch batch;
      batch.prefix = prefix;
      task::append_sequences(batch, {sequence}, 1);
      HIPPOCRYPT_TRY(const auto losses, session.losses(batch));
      sum += losses.weighted_nll;
      score.predicted += losses.predicted;
      score.window_mean_nll.push_back(losses.weighted_nll / losses.weight);
    }
    progress.advance_tokens(1, report.tokens - score.tokens);
    score.tokens = report.tokens;
  }
  if (score.predicted == 0) return too_short_to_score();
  score.mean_nll = sum / static_cast<double>(score.predicted);
  return score;
}

Result<Score> score_after_prompt(ModelSession& session, std::string_view prompt,
                                 std::string_view completion) {
  if (session.task().writes_answers()) {
    notes::Note pair;
    pair.prompt = prompt;
    pair.text = completion;
    ProgressListener silent;
    return score_answers(session, {&pair, 1}, silent, std::atomic<bool>{false});
  }
  HIPPOCRYPT_TRY(auto tokens, session.encode(prompt));
  HIPPOCRYPT_TRY(const auto scored, session.bundle().tokenizer.encode(completion));
  std::vector<bool> is_scored(tokens.size(), false);
  tokens.insert(tokens.end(), scored.begin(), scored.end());
  is_scored.resize(tokens.size(), true);
  if (scored.empty() || tokens.size() < 2) return too_short_to_score();
  if (tokens.size() > session.config()->max_context) {
    return Error{Errc::limit_exceeded,
                 fmt::format("the prompt and its completion have {} tokens, but the model's "
                             "context length is {}; shorten them",
                             tokens.size(), session.config()->max_context)};
  }
  model::Batch batch;
  model::append_sequence(batch, tokens, is_scored, 1);
  HIPPOCRYPT_TRY(const auto losses, session.transformer().evaluate(batch, session.adapter()));
  const double mean = losses.weighted_nll / losses.weight;
  return Score{mean, tokens.size(), losses.predicted, {mean}};
}

}  // namespace hippocrypt::app
