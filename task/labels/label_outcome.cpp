#include "task/labels/label_outcome.hpp"

#include <fmt/format.h>

#include "base/text_table.hpp"
#include "task/scoring/report.hpp"

namespace hippocrypt::task {
namespace {

using Json = nlohmann::ordered_json;

struct LabelMeasure {
  const char *key, *title;
  double LabelFigures::*figure;
  bool is_percent, is_multi_label;
};

constexpr LabelMeasure label_measures[] = {
    {"accuracy", "accuracy", &LabelFigures::accuracy, true, false},
    {"macro_f1", "macro F1", &LabelFigures::macro_f1, true, false},
    {"micro_f1", "micro F1", &LabelFigures::micro_f1, true, true},
    {"hamming_loss", "Hamming loss", &LabelFigures::hamming_loss, true, true},
    {"auroc", "AUROC", &LabelFigures::auroc, true, false},
    {"calibration_error", "calibration error", &LabelFigures::calibration_error, true, false},
    {"brier", "Brier score", &LabelFigures::brier, false, false},
    {"log_loss", "log loss", &LabelFigures::log_loss, false, false}};

constexpr std::pair<const char*, double OneLabelFigures::*> one_label_measures[] = {
    {"precision", &OneLabelFigures::precision},
    {"recall", &OneLabelFigures::recall},
    {"f1", &OneLabelFigures::f1},
    {"auroc", &OneLabelFigures::auroc}};

std::size_t whole_count(double count) { return static_cast<std::size_t>(std::llround(count)); }

Json estimate_json(const LabelScores& scores,
                   const std::function<double(const LabelFigures&)>& figure) {
  if (std::isnan(figure(scores.all))) return nullptr;
  const notes::ScoreInterval interval = scores.interval(figure);
  return {{"value", figure(scores.all)}, {"low", interval.low}, {"high", interval.high}};
}

/// Returns true labels by predicted ones, or with multi_label [[tn, fp], [fn, tp]] for each label.
Json confusion_json(const std::vector<LabelCase>& cases, const TaskConfig& task,
                    const LabelFigures& figures) {
  using Matrix = std::vector<std::vector<std::size_t>>;
  if (!task.multi_label) {
    Matrix counts(task.labels.size(), std::vector<std::size_t>(task.labels.size()));
    for (const LabelCase& one : cases) ++counts[one.truth.front()][one.chosen.front()];
    return counts;
  }
  std::vector<Matrix> counts;
  for (const OneLabelFigures& label : figures.labels) {
    const std::size_t support = whole_count(label.support), correct = whole_count(label.correct);
    const std::size_t wrong = whole_count(label.predicted) - correct;
    counts.push_back({{cases.size() - support - wrong, wrong}, {support - correct, correct}});
  }
  return counts;
}

Json label_model_json(const std::string& name, const std::vector<LabelCase>& cases,
                      const TaskConfig& task, const LabelScores& scores) {
  Json model{{"model", name}};
  for (const LabelMeasure& measure : label_measures) {
    if (measure.is_multi_label && !task.multi_label) continue;
    model[measure.key] = estimate_json(scores, measure.figure);
  }
  for (std::size_t i = 0; i < task.labels.size(); ++i) {
    Json& label = model["labels"][task.labels[i]];
    label["support"] = whole_count(scores.all.labels[i].support);
    label["predicted"] = whole_count(scores.all.labels[i].predicted);
    for (const auto& measure : one_label_measures) {
      label[measure.first] = estimate_json(
          scores, [&](const LabelFigures& figures) { return figures.labels[i].*measure.second; });
    }
  }
  model["confusion"] = confusion_json(cases, task, scores.all);
  model["calibration"] = Json::array();
  for (std::size_t i = 0; i < scores.all.bins.size(); ++i) {
    const CalibrationBin& bin = scores.all.bins[i];
    if (whole_count(bin.count) == 0) continue;
    model["calibration"].push_back({{"from", static_cast<double>(i) / 10},
                                    {"to", static_cast<double>(i + 1) / 10},
                                    {"count", whole_count(bin.count)},
                                    {"confidence", bin.confidence / bin.count},
                                    {"observed", bin.correct / bin.count}});
  }
  return model;
}

Json macro_f1_change(const LabelScores& before, const LabelScores& after) {
  std::vector<double> changes;
  for (std::size_t i = 0; i < after.draws.size(); ++i) {
    changes.push_back(after.draws[i].macro_f1 - before.draws[i].macro_f1);
  }
  const notes::ScoreInterval interval = notes::interval_of(std::move(changes));
  return {{"value", after.all.macro_f1 - before.all.macro_f1},
          {"low", interval.low},
          {"high", interval.high}};
}

std::string figure_cell(const Json& figure, bool is_percent = true) {
  const auto value = figure.get<double>();
  return is_percent ? fmt::format("{:.1f}", 100 * value) : fmt::format("{:.3f}", value);
}

std::string estimate_cell(const Json& estimate, bool is_percent = true) {
  if (estimate.is_null()) return "-";
  return fmt::format("{} ({} to {})", figure_cell(estimate["value"], is_percent),
                     figure_cell(estimate["low"], is_percent),
                     figure_cell(estimate["high"], is_percent));
}

std::string labels_table(const Json& model) {
  TextTable table{{{without_controls(model["model"].get<std::string>())},
                   {"support", Align::right},
                   {"predicted", Align::right},
                   {"precision", Align::right},
                   {"recall", Align::right},
                   {"F1 (95 %)"},
                   {"AUROC (95 %)"}}};
  for (const auto& [name, label] : model["labels"].items()) {
    table.add_row({without_controls(name), label["support"].dump(), label["predicted"].dump(),
                   figure_cell(label["precision"]["value"]), figure_cell(label["recall"]["value"]),
                   estimate_cell(label["f1"]), estimate_cell(label["auroc"])});
  }
  return table.str();
}

/// Numbers the labels, so that the columns stay narrow.
std::string confusion_table(const Json& labels, const Json& confusion) {
  std::vector<TextTable::Column> columns{{"true \\ predicted"}};
  for (std::size_t i = 1; i <= labels.size(); ++i) {
    columns.push_back({fmt::format("#{}", i), Align::right});
  }
  TextTable table{std::move(columns)};
  for (std::size_t i = 0; i < labels.size(); ++i) {
    std::vector<std::string> cells{
        fmt::format("#{} {}", i + 1, without_controls(labels[i].get<std::string>()))};
    for (const Json& count : confusion[i]) cells.push_back(count.dump());
    table.add_row(std::move(cells));
  }
  return table.str();
}

std::string calibration_table(const Json& bins) {
  TextTable table{{{"probability"},
                   {"predictions", Align::right},
                   {"mean", Align::right},
                   {"true", Align::right}}};
  for (const Json& bin : bins) {
    table.add_row({figure_cell(bin["from"]) + " to " + figure_cell(bin["to"]), bin["count"].dump(),
                   figure_cell(bin["confidence"]), figure_cell(bin["observed"])});
  }
  return table.str();
}

std::string label_summary_table(const Json& document) {
  std::vector<const Json*> models{&document["majority"]};
  for (const Json& model : document["models"]) models.push_back(&model);
  std::vector<TextTable::Column> columns{{"measure (95 %)"}};
  for (const Json* model : models) {
    columns.push_back({without_controls(model->at("model").get<std::string>())});
  }
  TextTable table{std::move(columns)};
  const auto add_row = [&](const char* title, const char* key, bool is_percent) {
    std::vector<std::string> cells{title};
    for (const Json* model : models)
      cells.push_back(estimate_cell(model->value(key, Json{}), is_percent));
    if (models.back()->contains(key)) table.add_row(std::move(cells));
  };
  for (const LabelMeasure& measure : label_measures) {
    add_row(measure.title, measure.key, measure.is_percent);
  }
  add_row("change of macro F1", "macro_f1_change", true);
  return table.str();
}

}  // namespace

Json label_outcomes_json(const std::vector<LabelOutcome>& outcomes) {
  const KnownLabels& known = outcomes.front().known;
  const TaskConfig& task = known.task;
  const std::vector<LabelCase> majority = majority_cases(known.cases, task);
  Json document{{"version", report_version},
                {"notes", known.notes},
                {"patients", known.patients},
                {"notes_without_label", known.unusable},
                {"values_outside_labels", known.outside},
                {"labels", task.labels},
                {"multi_label", task.multi_label},
                {"majority",
                 label_model_json("majority class", majority, task, score_labels(majority, task))}};
  LabelScores first;
  for (const LabelOutcome& outcome : outcomes) {
    LabelScores scores = score_labels(outcome.known.cases, task);
    Json model = label_model_json(outcome.name, outcome.known.cases, task, scores);
    if (first.draws.empty()) {
      first = std::move(scores);
    } else {
      model["macro_f1_change"] = macro_f1_change(first, scores);
    }
    document["models"].push_back(std::move(model));
  }
  return document;
}

std::string label_outcomes_text(const Json& document, std::size_t detailed) {
  const Json& model = document["models"][detailed];
  std::string text = labels_table(model) + '\n';
  if (!document["multi_label"].get<bool>()) {
    text += confusion_table(document["labels"], model["confusion"]) + '\n';
  }
  if (!model["calibration"].empty()) text += calibration_table(model["calibration"]) + '\n';
  return text + label_summary_table(document) + '\n';
}

}  // namespace hippocrypt::task
