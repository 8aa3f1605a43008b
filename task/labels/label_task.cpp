#include "task/labels/label_task.hpp"

#include "task/labels/label_outcome.hpp"

namespace hippocrypt::task {
namespace {

void add_label_counts(const CountLayout& layout, const LabelCase& note, std::span<double> counts) {
  if (layout.kind == CountKind::confusion) {
    counts[note.truth.front() * layout.labels + note.chosen.front()] += 1;
    return;
  }
  for (const std::size_t label : note.chosen)
    counts[3 * label + (std::ranges::binary_search(note.truth, label) ? 0 : 1)] += 1;
  for (const std::size_t label : note.truth) {
    if (!std::ranges::binary_search(note.chosen, label)) counts[3 * label + 2] += 1;
  }
}

LabelCase label_case(const TaskConfig& config, const Document& document,
                     const Prediction& prediction) {
  LabelCase one{.truth = labels_of(*document.note, config).known,
                .chosen = chosen_labels(prediction.probabilities, config.multi_label),
                .probabilities = prediction.probabilities,
                .unannotated = unannotated_labels(*document.note, config)};
  one.leave_out_unannotated(config.multi_label);
  return one;
}

}  // namespace

void LabelTask::count(const Request& request, const Document& document,
                      const Prediction& prediction, std::span<double> counts) const {
  if (prediction.probabilities.empty()) return;
  add_label_counts(type().counts(request.task), label_case(request.task, document, prediction),
                   counts);
}

void LabelTask::assume_counts(const Request& request, const Document& document, bool is_wrong,
                              std::span<double> counts) const {
  const CountLayout layout = type().counts(request.task);
  LabelCase one = label_case(request.task, document, {});
  for (const std::size_t label : one.truth)
    one.chosen.push_back((label + (is_wrong ? 1 : 0)) % layout.labels);
  std::ranges::sort(one.chosen);
  add_label_counts(layout, one, counts);
}

bool LabelTask::has_answer(const notes::Note& note, const TaskConfig& config) const {
  return labels_of(note, config).is_usable(config);
}

Result<Documents> LabelTask::known_documents(std::span<const notes::Note> notes,
                                             const TaskConfig& config) const {
  HIPPOCRYPT_TRY(const KnownLabels known, known_labels(notes, config));
  Documents documents;
  for (const LabelCase& one : known.cases) {
    const notes::Note& note = notes[one.note];
    documents.push_back({.note = &note, .text = document_of(note, config), .needs_answer = true});
  }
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

Result<Report> LabelTask::report(const ReportInput& input) const {
  const auto& table = input.table;
  std::vector<LabelOutcome> outcomes;
  if (table) {
    HIPPOCRYPT_TRY(auto known, labels_in_table(*table, input.scored.notes, input.request.flags));
    outcomes.push_back({table->path, std::move(known)});
  }
  for (const ScoredModel& model : input.models) {
    HIPPOCRYPT_TRY(auto known, known_labels(input.scored.notes, model.request.task));
    for (std::size_t i = 0; i < known.cases.size(); ++i) {
      LabelCase& one = known.cases[i];
      one.probabilities = model.predictions[i].probabilities;
      one.chosen = chosen_labels(one.probabilities, known.task.multi_label);
      one.leave_out_unannotated(known.task.multi_label);
    }
    outcomes.push_back({model.name, std::move(known)});
  }
  const KnownLabels& known = outcomes.front().known;
  Report out{label_outcomes_json(outcomes), {}};
  const bool is_by_patient = table && table->is_by_patient;
  out.json["unit"] = is_by_patient ? "patient" : "note";
  out.text = fmt::format("{}{}, with {} {}; in percent, except Brier score and log loss\n",
                         label_outcomes_text(out.json, input.detailed),
                         input.scope(known.notes, known.patients),
                         known.task.multi_label ? "any number of labels" : "one label",
                         is_by_patient ? "a patient" : "a note");
  out.remark(known.unusable, "notes are left out, as they have no usable label");
  out.remark(known.outside, "values of the notes are not among the labels");
  return out;
}

std::vector<Mistake> LabelTask::mistakes(const Request& request, const Document& document,
                                         const Prediction& prediction) const {
  const TaskConfig& config = request.task;
  const auto names = [&config](const std::vector<std::size_t>& labels) {
    std::string text;
    for (const std::size_t label : labels)
      text += (text.empty() ? "" : "; ") + config.labels[label];
    return text;
  };
  const LabelCase one = label_case(config, document, prediction);
  if (one.truth == one.chosen) return {};
  return {Mistake{
      .error = "wrong label", .expected = names(one.truth), .predicted = names(one.chosen)}};
}

}  // namespace hippocrypt::task
