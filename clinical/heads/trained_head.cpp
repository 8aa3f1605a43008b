#include "clinical/heads/trained_head.hpp"

#include <cmath>

#include "base/byte_reader.hpp"
#include "base/text.hpp"
#include "clinical/extraction/marked_mentions.hpp"
#include "clinical/heads/assertion_head.hpp"
#include "clinical/heads/head_loss.hpp"
#include "clinical/heads/head_mentions.hpp"
#include "clinical/heads/head_sequences.hpp"
#include "clinical/heads/link_head.hpp"
#include "clinical/heads/window_batch.hpp"
#include "clinical/heads/window_cache.hpp"
#include "clinical/terms/term_list.hpp"
#include "task/heads/head.hpp"
#include "task/heads/row_memo.hpp"

namespace hippocrypt::task {
namespace {

/// Returns false for an untrained head, which has only biases.
bool reads_states(const Matrix& head) {
  for (std::size_t output = 0; output < head.rows(); ++output) {
    const auto weights = head.row(output).first(head.cols() - 1);
    if (std::ranges::any_of(weights, [](float weight) { return weight != 0; })) return true;
  }
  return false;
}

Result<HeadRows> rows_under_head(TaskModel& model, std::span<const TokenSequence> sequences) {
  model::Batch batch;
  for (const TokenSequence& one : sequences) model::append_sequence(batch, one.tokens, 0.0F);
  const auto head = make_head(model.task());
  if (!reads_states(*model.trained_head()))
    return head->rows_of_states(sequences, Matrix{model.config()->hidden, batch.tokens.size()});
  HIPPOCRYPT_TRY(const Matrix states, model.hidden_states(batch));
  return head->rows_of_states(sequences, states);
}

Result<Matrix> finite_logits(const TaskModel& model, const HeadRows& rows) {
  // Loading the weights of names takes time, and only rows with matches need them.
  const bool has_matches = std::ranges::any_of(rows.matches, std::identity{});
  const auto head =
      make_head(model.task(), has_matches ? model.name_values() : std::span<const float>{});
  Matrix logits = head->logits(*model.trained_head(), rows);
  if (std::ranges::all_of(logits.values(), [](float logit) { return std::isfinite(logit); }))
    return logits;
  return Error{Errc::not_finite,
               "the head's outputs are NaN or infinite; train again with a lower learning rate"};
}

Hash256 hash_of_windows(std::span<const TokenSequence> sequences) {
  Sha256 hash;
  for (const TokenSequence& one : sequences) {
    std::vector<std::uint32_t> places;
    for (const TokenRange row : one.rows) places.insert(places.end(), {row.begin, row.count});
    hash.add_field(raw_bytes(one.tokens)).add_field(raw_bytes(places));
  }
  return hash.finish();
}

class HeadPredictor final : public Predictor {
 public:
  HeadPredictor(TaskModel& model, Request request)
      : model_{model}, request_{std::move(request)}, layout_{head_layout(model.task())} {}

  Result<Predictions> predict(std::span<const Document> documents, ProgressListener& progress,
                              const std::atomic<bool>& stop) override {
    Predictions results;
    for (const Document& document : documents) results.push_back(without_words(document));
    const auto answer = [&](std::size_t d, const WordWindows& cut, ConstMatrixView logits) {
      results[d] =
          layout_.has_tags() ? facts(documents[d], cut, logits) : labels(documents[d], cut, logits);
    };
    HIPPOCRYPT_TRY_VOID(read_documents(documents, answer, progress, stop));
    return results;
  }

  /// Calls `take` with the index, the words and the logits of each document that has any.
  Status read_documents(
      std::span<const Document> documents,
      const std::function<void(std::size_t, const WordWindows&, ConstMatrixView)>& take,
      ProgressListener& progress, const std::atomic<bool>& stop) {
    HIPPOCRYPT_TRY(const auto longest, longest_encoder_window(model_.config(), tokenizer()));
    Request request = request_;
    std::uint32_t& limit = request.task.window;
    if (limit == 0 || limit > longest) limit = static_cast<std::uint32_t>(longest);
    std::vector<float> open;  // the logits of the document that is under way
    const auto read = [&](const WindowBatch& packed) -> Status {
      HIPPOCRYPT_TRY(const auto logits, logits_by_window(sequences_of(packed)));
      const std::size_t outputs = model_.trained_head()->rows();
      for (std::size_t i = 0; i < logits.size(); ++i) {
        open.insert(open.end(), logits[i].begin(), logits[i].end());
        const PackedWindow& window = packed.windows[i];
        if (!window.is_last()) continue;
        const ConstMatrixView all{open.data(), open.size() / outputs, outputs};
        take(window.document, *window.cut, all);
        open.clear();
      }
      return {};
    };
    return pack_windows(model_, request, documents, read, progress, stop,
                        trained_window_cut(layout_));
  }

 private:
  const model::Tokenizer& tokenizer() const { return model_.bundle().tokenizer; }

  Prediction without_words(const Document& document) const {
    // A text of invisible characters has no token, but it does not count as unread.
    if (layout_.has_tags()) return {.windows = after_spaces(document.text).empty() ? 0U : 1U};
    if (!document.needs_answer) return {};
    return {.probabilities =
                label_probabilities(model_.task(), initial_head_biases(model_.task()))};
  }

  Sequences sequences_of(const WindowBatch& packed) const {
    Sequences sequences;
    for (const PackedWindow& window : packed.windows) {
      sequences.push_back(head_window(tokenizer(), *window.cut, window.index, layout_.has_tags()));
      sequences.back().document = sequences.size();  // Each window gets labels of its own.
    }
    return sequences;
  }

  Result<std::vector<std::vector<float>>> logits_by_window(Sequences sequences) {
    // A blind server would see how many windows are new.
    const bool remembers = request_.remembers_windows && !model_.has_server();
    std::vector<std::vector<float>> all(sequences.size());
    std::vector<std::pair<std::size_t, Hash256>> places;
    Sequences fresh;
    for (std::size_t i = 0; i < sequences.size(); ++i) {
      const Hash256 key = remembers ? hash_of_windows({&sequences[i], 1}) : Hash256{};
      if (auto known = remembers ? cache_.find(key) : std::nullopt) {
        all[i] = std::move(*known);
      } else {
        places.emplace_back(i, key);
        fresh.push_back(std::move(sequences[i]));
      }
    }
    if (fresh.empty()) return all;
    HIPPOCRYPT_TRY(const Matrix logits, logits_of(fresh));
    std::span rest = logits.values();
    for (std::size_t f = 0; f < fresh.size(); ++f) {
      const auto own = rest.first(fresh[f].rows.size() * logits.cols());
      all[places[f].first].assign(own.begin(), own.end());
      if (remembers) cache_.keep(places[f].second, own);
      rest = rest.subspan(own.size());
    }
    return all;
  }

  Result<Matrix> logits_of(const Sequences& sequences) {
    const Matrix& head = *model_.trained_head();
    RowMemo* memo = reads_states(head) ? request_.memo : nullptr;
    const Hash256 key = memo != nullptr ? hash_of_windows(sequences) : Hash256{};
    if (const Matrix* kept = memo != nullptr ? memo->find(key) : nullptr)
      return finite_logits(model_, {*kept});
    HIPPOCRYPT_TRY(const HeadRows rows, rows_under_head(model_, sequences));
    if (memo != nullptr) memo->keep(key, rows.features);
    return finite_logits(model_, rows);
  }

  Prediction facts(const Document& document, const WordWindows& cut, ConstMatrixView logits) const {
    const std::string_view text = document.text;
    if (request_.by_word) {
      return {.mentions = head_words(model_.task(), text, cut, request_.task.kinds, logits),
              .windows = cut.windows.size()};
    }
    auto found = head_mentions(model_.task(), text, cut, logits);
    const double threshold = request_.threshold.value_or(model_.default_threshold());
    if (request_.terms) {
      std::vector<notes::Sentence> sentences = cut.sentences;
      found = request_.terms->find(text, sentences, std::move(found),
                                   std::max(threshold, trained_head_threshold));
    }
    decide_assertions(model_.task(), text, cut, logits, found);
    decide_links(model_.task(), cut, logits, threshold, found);
    std::erase_if(found,
                  [this](const notes::Mention& one) { return !has_kind(request_.task, one.kind); });
    Prediction result{.mentions = std::move(found), .windows = cut.windows.size()};
    // A head for whole mentions reads every note by its sentences, however short it is.
    result.is_divided = result.windows > 1 && !layout_.scores_mentions();
    if (!result.mentions.empty()) result.sentences = cut.sentences;
    if (layout_.links > 0 && document.note != nullptr && document.note->has_facts()) {
      result.linked_marks = marked_mentions(*document.note, model_.task());
      decide_links(model_.task(), cut, logits, 0, result.linked_marks);
    }
    return result;
  }

  /// The head is linear, so the mean of the windows' logits is the logits of the document's row.
  Prediction labels(const Document& document, const WordWindows& cut,
                    ConstMatrixView logits) const {
    Prediction result{.windows = cut.windows.size()};
    std::vector<float> mean(logits.cols());
    float tokens = 0;
    for (std::size_t w = 0; w < result.windows; ++w) {
      const auto words = cut.words_of(w);
      result.by_window.push_back(
          {{words.front().place.begin, words.back().place.end}, cut.tokens_of(w).size()});
      // Scores need only the document's labels, and thousands for each window would fill the
      // memory.
      if (!document.needs_answer)
        result.by_window.back().probabilities = label_probabilities(model_.task(), logits.row(w));
      const auto own = static_cast<float>(cut.framed_tokens(tokenizer(), w).size());
      tokens += own;
      for (std::size_t i = 0; i < mean.size(); ++i)
        mean[i] = std::lerp(mean[i], logits(w, i), own / tokens);
    }
    result.probabilities = label_probabilities(model_.task(), mean);
    result.logits = std::move(mean);
    result.pooled_tokens = static_cast<std::size_t>(tokens);
    return result;
  }

  TaskModel& model_;
  Request request_;
  HeadLayout layout_;
  WindowCache cache_;
};

}  // namespace

std::unique_ptr<Predictor> make_head_predictor(TaskModel& model, const Request& request) {
  Request own = request;
  if (!own.terms) own.terms = TermList::of(model.task());
  return std::make_unique<HeadPredictor>(model, std::move(own));
}

Status check_assertion_head(const TaskModel& model, const std::string& name) {
  if (model.trained_head() != nullptr && !model.task().assertions.empty()) return {};
  return Error{Errc::invalid_config,
               name +
                   " has no head for assertions; use the run of an encoder that was trained "
                   "with task.assertions (docs/how-to/assertion.md)"};
}

Status judge_assertions(TaskModel& model, const Request& request,
                        std::span<const Document> documents, Predictions& found,
                        ProgressListener& progress, const std::atomic<bool>& stop) {
  Documents asked{documents.begin(), documents.end()};
  for (std::size_t d = 0; d < asked.size(); ++d) {
    // A blind server must not learn which documents have facts.
    if (found[d].mentions.empty() && !model.has_server()) asked[d].text = {};
  }
  const auto judge = [&](std::size_t d, const WordWindows& cut, ConstMatrixView logits) {
    decide_assertions(model.task(), asked[d].text, cut, logits, found[d].mentions);
  };
  return HeadPredictor{model, request}.read_documents(asked, judge, progress, stop);
}

Result<double> summed_head_loss(TaskModel& model, std::span<const TokenSequence> sequences) {
  HIPPOCRYPT_TRY(const HeadRows rows, rows_under_head(model, sequences));
  HIPPOCRYPT_TRY(Matrix logits, finite_logits(model, rows));
  return make_head(model.task())->loss(rows.targets, logits.view());
}

}  // namespace hippocrypt::task
