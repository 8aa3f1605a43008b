// Learns the notes themselves, and is measured by their loss.

#include <cmath>
#include "task/generation/tasks.hpp"

namespace hippocrypt::task {
namespace {

class LossPredictor final : public Predictor {
 public:
  explicit LossPredictor(TaskModel& model) : model_{model} {}

  Result<Predictions> predict(std::span<const Document> documents, ProgressListener& progress,
                              const std::atomic<bool>& stop) override {
    Predictions predictions;
    for (const Document& document : documents) {
      if (stop) return Error{Errc::cancelled, "stopped before the last note"};
      model::Batch batch;
      append_sequences(batch, {document.sequences.begin(), document.sequences.end()}, 1);
      const auto losses = model_.losses(batch);
      predictions.push_back(
          {.loss = losses ? losses->weighted_nll / losses->weight : std::nan("")});
      progress.advance_tokens(1, batch.tokens.size());
    }
    return predictions;
  }

 private:
  TaskModel& model_;
};

class GeneratedText final : public Task {
  const TaskType& type() const override { return text_type(); }

  Result<Sequences> sequences(const notes::Note& note,
                              const SequenceBuilder& builder) const override {
    if (builder.codec.task.is_declared() && note.is_plain()) {
      const std::string_view document = document_of(note, builder.codec.task);
      return builder.windows(note, [&](notes::TextPlace window, TokenSequence& sequence) {
        if (is_blank_at(document, {window.end, document.size()})) builder.add_end(sequence);
        return Status{};
      });
    }
    if (template_of(builder.codec.task) != text_placeholder) ++builder.report.without_template;
    Sequences one(1);
    HIPPOCRYPT_TRY(one.front(), builder.whole(note));
    if (one.front().predicted() > 0) return one;
    ++builder.report.empty_notes;
    return Sequences{};
  }

  Result<std::unique_ptr<Predictor>> predictor(TaskModel& model, const Request&) const override {
    return std::unique_ptr<Predictor>{std::make_unique<LossPredictor>(model)};
  }

  void count(const Request& request, const Document&, const Prediction& prediction,
             std::span<double> counts) const override {
    // fmin takes the clip for a loss that is not a number.
    const double loss = std::fmin(prediction.loss, request.loss_clip);
    counts[0] += loss;
    counts[1] += request.loss_clip - loss;
  }

  void assume_counts(const Request& request, const Document& document, bool,
                     std::span<double> counts) const override {
    count(request, document, {.loss = request.loss_clip / 4}, counts);
  }
};

}  // namespace

const Task& generated_text() {
  static const GeneratedText task;
  return task;
}

}  // namespace hippocrypt::task
