#include "clinical/classification/label_task.hpp"

#include "base/trim.hpp"
#include "clinical/classification/cases.hpp"
#include "clinical/classification/label_outcome.hpp"

namespace hippocrypt::task {
namespace {

void add_label_counts(const CountLayout& layout, const LabelCase& note, std::span<double> counts) {
  if (layout.kind == CountKind::confusion) {
    counts[note.truth.front() * layout.labels + note.chosen.front()] += 1;
    return;
  }
  const std::size_t stride = layout.kind == CountKind::codes ? 0 : 3;
  for (const std::size_t label : note.chosen)
    counts[stride * label + (std::ranges::binary_search(note.truth, label) ? 0 : 1)] += 1;
  for (const std::size_t label : note.truth) {
    if (!std::ranges::binary_search(note.chosen, label)) counts[stride * label + 2] += 1;
  }
}

/// Returns nothing if the field is unknown.
std::optional<LabelCase> label_case(const TaskConfig& config, const LabelField& field,
                                    const notes::Note& note) {
  NoteLabels labels = labels_of(note, config, field);
  if (!labels.is_usable) return {};
  return LabelCase{.truth = std::move(labels.known),
                   .unannotated = unannotated_labels(note, config, field)};
}

/// Counts each known field of a case, after `choose` has filled in its answer.
void count_fields(const TaskConfig& config, const notes::Note& note, std::span<double> counts,
                  const std::function<void(const LabelField&, LabelCase&)>& choose) {
  const CountLayout all = count_layout(config);
  for (std::size_t index = 0; const LabelField& field : label_fields(config)) {
    const CountLayout& layout = all.fields.empty() ? all : all.fields[index++];
    if (auto one = label_case(config, field, note)) {
      choose(field, *one);
      add_label_counts(layout, *one, counts);
    }
    counts = counts.subspan(layout.size());
  }
}

}  // namespace

void LabelTask::count(const Request& request, const Document& document,
                      const Prediction& prediction, std::span<double> counts) const {
  if (prediction.probabilities.empty()) return;
  count_fields(request.task, *document.note, counts, [&](const LabelField& field, LabelCase& one) {
    one.predict(field.of(prediction.probabilities), field.multi_label, prediction.label_threshold);
  });
}

void LabelTask::assume_counts(const Request& request, const Document& document, bool is_wrong,
                              std::span<double> counts) const {
  count_fields(request.task, *document.note, counts, [&](const LabelField& field, LabelCase& one) {
    for (const std::size_t label : one.truth)
      one.chosen.push_back((label + (is_wrong ? 1 : 0)) % field.size);
    std::ranges::sort(one.chosen);
  });
}

bool LabelTask::has_answer(const notes::Note& note, const TaskConfig& config) const {
  return labels_of(note, config).is_usable;
}

Result<Documents> LabelTask::known_documents(std::span<const notes::Note> notes,
                                             const TaskConfig& config) const {
  HIPPOCRYPT_TRY_VOID(check_known_labels(notes, config));
  Documents documents = case_documents(notes, config);
  std::erase_if(documents, [&](const Document& one) {
    return after_spaces(one.text).empty() || !has_answer(*one.note, config);
  });
  for (Document& one : documents) one.needs_answer = true;
  return documents;
}

Result<ScoredModel> LabelTask::question(const TaskModel& model, const TaskConfig& own,
                                        std::span<const notes::Note> notes,
                                        const Request& request) const {
  Request asked = request;
  if (own.is_declared()) asked.task = own;
  if (!asked.task.is_declared() || asked.task == model.task()) {
    HIPPOCRYPT_TRY(asked.task, settled(model, request.flags));
  } else if (request.flags.window > 0) {
    asked.task.window = request.flags.window;
  }
  return Task::question(model, own, notes, asked);
}

std::vector<Mistake> LabelTask::mistakes(const Request& request, const Document& document,
                                         const Prediction& prediction) const {
  const TaskConfig& config = request.task;
  std::vector<Mistake> found;
  for (const LabelField& field : label_fields(config)) {
    const auto names = [&](const std::vector<std::size_t>& labels) {
      std::string text;
      for (const std::size_t label : labels)
        text += (text.empty() ? "" : "; ") + field.value_of(config.labels[field.first + label]);
      return text;
    };
    auto one = label_case(config, field, *document.note);
    if (one) one->predict(field.of(prediction.probabilities), field.multi_label);
    if (one && one->truth != one->chosen)
      found.push_back({"wrong label", field.name, "", names(one->truth), names(one->chosen)});
  }
  return found;
}

}  // namespace hippocrypt::task
