// Finds facts with a head that tags words. Under a head that was trained elsewhere, a word has the
// likeliest tag of its first token, since that is the one which such heads are trained on.

#include "base/text.hpp"
#include "clinical/extraction/fact_task.hpp"
#include "clinical/heads/head_probabilities.hpp"
#include "clinical/heads/head_sequences.hpp"
#include "clinical/heads/tags.hpp"
#include "clinical/heads/trained_head.hpp"
#include "task/heads/head_tasks.hpp"

namespace hippocrypt::task {
namespace {

class WordTagger final : public Predictor {
 public:
  WordTagger(TaskModel& model, Request request)
      : model_{model}, request_{std::move(request)}, tags_{tags_of_labels(model.head()->labels)} {
    for (Tag& tag : tags_) {
      if (request_.by_word) tag.is_first = tag.is_last = true;
    }
  }

  Result<Predictions> predict(std::span<const Document> documents, ProgressListener& progress,
                              const std::atomic<bool>& stop) override {
    Predictions results(documents.size());
    // A text of invisible characters has no token, but it does not count as unread.
    for (std::size_t d = 0; d < documents.size(); ++d)
      results[d].windows = after_spaces(documents[d].text).empty() ? 0 : 1;
    std::vector<TaggedWord> words;  // of the document that is under way
    const auto tag = [&](const WindowBatch& packed) -> Status {
      HIPPOCRYPT_TRY(const auto probabilities, head_probabilities(model_, packed));
      for (const PackedWindow& window : packed.windows) {
        join_tagged_window(words, tagged_words(window, probabilities));
        if (!window.is_last()) continue;
        Prediction& result = results[window.document];
        result.windows = window.cut->windows.size();
        result.is_divided = result.windows > 1;
        result.mentions = tagged_mentions(documents[window.document].text, words);
        std::erase_if(result.mentions, [this](const notes::Mention& found) {
          return std::ranges::count(request_.task.kinds, found.kind) == 0;
        });
        words.clear();
      }
      return {};
    };
    HIPPOCRYPT_TRY_VOID(pack_windows(model_, request_, documents, tag, progress, stop));
    return results;
  }

 private:
  std::vector<TaggedWord> tagged_words(const PackedWindow& window,
                                       const MatrixT<double>& probabilities) const {
    std::vector<TaggedWord> tagged;
    for (const Word& word : window.words()) {
      if (word.is_blank()) continue;
      const auto row = probabilities.row(window.column_of(word));
      const auto best = static_cast<std::size_t>(std::ranges::max_element(row) - row.begin());
      tagged.push_back({word.token, word.place, &tags_[best], row[best]});
      if (request_.by_word) sum_asked_kinds(row, tagged.back());
    }
    return tagged;
  }

  /// Makes the word a mention by itself, of the likeliest kind that is asked for.
  void sum_asked_kinds(std::span<const double> row, TaggedWord& word) const {
    double best = -1;
    word.probability = 0;
    for (std::size_t i = 0; i < row.size(); ++i) {
      if (std::ranges::count(request_.task.kinds, tags_[i].kind) == 0) continue;
      word.probability += row[i];
      if (row[i] > best) word.tag = &tags_[i];
      best = std::max(best, row[i]);
    }
  }

  TaskModel& model_;
  Request request_;
  std::vector<Tag> tags_;
};

class TaggedFacts final : public FactTask {
  Result<Sequences> sequences(const notes::Note& note,
                              const SequenceBuilder& builder) const override {
    return tagged_sequences(note, builder);
  }

  Result<std::unique_ptr<Predictor>> finder(TaskModel& model,
                                            const Request& request) const override {
    if (request.is_free)
      return Error{Errc::invalid_config, "an encoder only marks spans of a note; leave out --free"};
    if (model.trained_head() != nullptr) return make_head_predictor(model, request);
    return std::unique_ptr<Predictor>{new WordTagger{model, request}};
  }

  Result<std::size_t> longest_window(const TaskModel& model, const TaskConfig&) const override {
    return longest_encoder_window(model.config(), model.bundle().tokenizer);
  }
};

}  // namespace

const Task& tagged_facts() {
  static const TaggedFacts task;
  return task;
}

}  // namespace hippocrypt::task
