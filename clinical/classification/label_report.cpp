// Scores models or a table on each field of a classification.

#include <set>

#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "clinical/classification/label_outcome.hpp"
#include "task/scoring/measure.hpp"

namespace hippocrypt::task {
namespace {

LabelOutcome outcome_of_model(const ScoredModel& model, std::span<const notes::Note> notes,
                              const LabelField& field) {
  KnownLabels known = known_labels(notes, task_of_field(model.request.task, field));
  // The documents are the cases in which any field is known, in the same order.
  for (std::size_t at = 0; LabelCase & one : known.cases) {
    while (model.documents.at(at).note != &notes[one.note]) ++at;
    one.predict(field.of(model.predictions[at].probabilities), field.multi_label,
                model.predictions[at].label_threshold);
  }
  return {model.name, std::move(known)};
}

Result<std::vector<LabelOutcome>> outcomes_of_field(const ReportInput& input, std::size_t field) {
  std::vector<LabelOutcome> outcomes;
  if (input.table) {
    TaskConfig flags = input.request.flags;
    if (!input.scored.fields.empty()) flags.fields = {input.scored.fields[field]};
    HIPPOCRYPT_TRY(auto known, labels_in_table(*input.table, input.scored.notes, flags));
    outcomes.push_back({input.table->path, std::move(known)});
  }
  for (const ScoredModel& model : input.models)
    outcomes.push_back(
        outcome_of_model(model, input.scored.notes, label_fields(model.request.task).at(field)));
  return outcomes;
}

Report report_of_field(const ReportInput& input, const std::vector<LabelOutcome>& outcomes) {
  const KnownLabels& known = outcomes.front().known;
  Report out{label_outcomes_json(outcomes), {}};
  std::string unit = "note", scope = input.scope(known.notes, known.patients);
  if (input.table && input.table->is_by_patient) {
    unit = "patient";
  } else if (known.cases.size() < known.notes) {
    unit = "case";
    scope = fmt::format("{} cases in {}", known.cases.size(), scope);
  }
  out.json["unit"] = unit;
  out.text = fmt::format("{}{}, with {} a {}; in percent, except Brier score and log loss\n",
                         label_outcomes_text(out.json, input.detailed), scope,
                         known.task.multi_label ? "any number of labels" : "one label", unit);
  out.remark(known.unusable, "notes are left out, as they have no usable label");
  out.remark(known.outside, "values of the notes are not among the labels");
  return out;
}

void add_mean_over_fields(const Task& task, const ReportInput& input, Report& out) {
  out.json["models"] = nlohmann::ordered_json::array();
  for (const ScoredModel& model : input.models) {
    const TaskMeasure mean = measure_of(task, model);
    out.json["models"].push_back(
        {{"model", model.name},
         {"mean_f1", {{"value", mean.value}, {"low", mean.low}, {"high", mean.high}}}});
    out.text += fmt::format("{}: {} {}\n", without_controls(model.name), mean.name,
                            estimate_text(CountKind::fields, mean));
  }
}

}  // namespace

Result<Report> LabelTask::report(const ReportInput& input) const {
  const auto& names = input.table ? input.scored.fields : input.models.front().request.task.fields;
  Report out{{{"version", field_report_version}}, {}}, remarks;
  std::set<std::size_t> cases;
  std::set<std::string_view> patients;
  for (std::size_t field = 0; field < std::max<std::size_t>(names.size(), 1); ++field) {
    HIPPOCRYPT_TRY(const auto outcomes, outcomes_of_field(input, field));
    if (names.empty()) return report_of_field(input, outcomes);
    const KnownLabels& known = outcomes.front().known;
    const std::string name = without_controls(names[field]);
    remarks.remark(known.outside,
                   fmt::format("values of {} are not among its labels", name).c_str());
    if (known.cases.empty()) {
      remarks.text += name + " is not scored, as it is known in no case\n";
      continue;
    }
    for (const LabelCase& one : known.cases) {
      cases.insert(one.note);
      patients.insert(input.scored.notes[one.note].patient_id);
    }
    Report own = report_of_field(input, outcomes);
    out.json["fields"][names[field]] = std::move(own.json);
    if (!input.is_brief) out.text += fmt::format("field {}\n{}\n", name, own.text);
  }
  if (cases.empty()) return Error{Errc::invalid_config, type().no_answers};
  out.json.update({{"cases", cases.size()}, {"patients", patients.size()}});
  out.text += fields_table(out.json["fields"]) + '\n';
  add_mean_over_fields(*this, input, out);
  out.text += fmt::format(
      "{} cases of {} {}patients; in percent, and each field only where it is known{}\n{}",
      cases.size(), patients.size(), input.scored.are_heldout ? "held-out " : "",
      input.is_brief ? "; --verbose shows each value" : "", remarks.text);
  return out;
}

}  // namespace hippocrypt::task
