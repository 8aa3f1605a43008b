// Teaches a decoder to write a document's labels after each of its windows.

#include "clinical/classification/label_task.hpp"
#include "task/generation/answer_text.hpp"
#include "task/generation/tasks.hpp"

namespace hippocrypt::task {
namespace {

class GeneratedLabels final : public LabelTask {
  Result<Sequences> sequences(const notes::Note& note,
                              const SequenceBuilder& builder) const override {
    const TaskConfig& config = builder.codec.task;
    const NoteLabels labels = labels_of(note, config);
    builder.report.outside_values += labels.outside;
    if (!labels.is_usable) return builder.unannotated();
    return builder.windows(note, [&](notes::TextPlace, TokenSequence& sequence) -> Status {
      if (!config.multi_label) {
        HIPPOCRYPT_TRY_VOID(
            builder.add_text(sequence, label_answer(config, labels.known[0]), true));
        builder.add_end(sequence);
        return {};
      }
      for (std::size_t label = 0; label < config.labels.size(); ++label) {
        const bool has = std::ranges::binary_search(labels.known, label);
        HIPPOCRYPT_TRY_VOID(
            builder.add_text(sequence, label_question(config, label), builder.learns_prompts));
        HIPPOCRYPT_TRY_VOID(builder.add_text(sequence, has ? yes_answer : no_answer, true));
      }
      return {};
    });
  }

  Result<std::unique_ptr<Predictor>> predictor(TaskModel& model,
                                               const Request& request) const override {
    return make_classifier(model, request);
  }
};

}  // namespace

const Task& generated_labels() {
  static const GeneratedLabels task;
  return task;
}

}  // namespace hippocrypt::task
