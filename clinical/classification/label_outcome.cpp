#include "clinical/classification/label_outcome.hpp"

#include <fmt/format.h>

#include <map>
#include <utility>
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
    {"precision_at_5", "precision at 5", &LabelFigures::precision_at_5, true, true},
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

Json estimate_json(double value, notes::ScoreInterval interval) {
  if (std::isnan(value)) return nullptr;
  return {{"value", value}, {"low", interval.low}, {"high", interval.high}};
}

Json measure_json(const LabelScores& scores, const LabelMeasure& measure) {
  const double value = scores.all.*measure.figure;
  std::vector<double> draws = scores.drawn(measure.figure);
  // Patients who all score alike give equal draws. Only the AUROC of a constant answer is exact.
  const bool are_alike = std::ranges::count(draws, value) == std::ssize(draws);
  if (are_alike && measure.is_percent && measure.figure != &LabelFigures::auroc)
    return estimate_json(value,
                         notes::wilson_interval(value, static_cast<double>(scores.patients)));
  if (!measure.is_percent)
    return estimate_json(value, notes::interval_around(value, std::move(draws)));
  return estimate_json(
      value, notes::share_interval(value, std::move(draws), static_cast<double>(scores.patients)));
}

Json one_label_json(const LabelScores& scores, std::size_t label, double OneLabelFigures::*figure) {
  const OneLabelFigures& own = scores.all.labels[label];
  const double value = own.*figure;
  if (std::isnan(value)) return nullptr;
  const double trials =
      std::min(static_cast<double>(scores.patients),
               figure == &OneLabelFigures::precision ? own.predicted : own.support);
  if (scores.draws.front().labels.empty() || value == 0)
    return estimate_json(value, notes::wilson_interval(value, trials));
  auto draws = scores.drawn([&](const LabelFigures& draw) { return draw.labels[label].*figure; });
  return estimate_json(value, notes::share_interval(value, std::move(draws), trials));
}

std::vector<std::string> values_of_task(const TaskConfig& task) {
  return values_of_field(task.labels, label_fields(task).front().name);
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
    if (measure.figure == &LabelFigures::precision_at_5 && task.labels.size() <= 5) continue;
    model[measure.key] = measure_json(scores, measure);
  }
  const std::vector<std::string> values = values_of_task(task);
  for (std::size_t i = 0; i < task.labels.size(); ++i) {
    Json& label = model["labels"][values[i]];
    label["support"] = whole_count(scores.all.labels[i].support);
    label["predicted"] = whole_count(scores.all.labels[i].predicted);
    for (const auto& measure : one_label_measures) {
      label[measure.first] = one_label_json(scores, i, measure.second);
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
  const double change = after.all.macro_f1 - before.all.macro_f1;
  return estimate_json(change, notes::interval_around(change, std::move(changes)));
}

/// Returns all labels in their order, or of many only the most frequent.
std::vector<std::string> printed_labels(const Json& labels) {
  constexpr std::size_t most_frequent = 20;
  std::multimap<std::size_t, std::string, std::greater<>> by_support;
  const bool are_many = labels.size() > many_labels;
  for (const auto& [name, label] : labels.items())
    by_support.emplace(are_many ? label["support"].get<std::size_t>() : 0, name);
  std::vector<std::string> names;
  for (const auto& [support, name] : by_support) {
    if (!are_many || names.size() < most_frequent) names.push_back(name);
  }
  return names;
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
  const std::vector<std::string> names = printed_labels(model["labels"]);
  for (const std::string& name : names) {
    const Json& label = model["labels"][name];
    table.add_row({without_controls(name), label["support"].dump(), label["predicted"].dump(),
                   figure_cell(label["precision"]["value"]), figure_cell(label["recall"]["value"]),
                   estimate_cell(label["f1"]), estimate_cell(label["auroc"])});
  }
  if (names.size() == model["labels"].size()) return table.str();
  return fmt::format("{}These are the {} most frequent of {} labels; --json has all.\n",
                     table.str(), names.size(), model["labels"].size());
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
                {"cases", known.cases.size()},
                {"patients", known.patients},
                {"notes_without_label", known.unusable},
                {"values_outside_labels", known.outside},
                {"labels", values_of_task(task)},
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

std::string fields_table(const Json& fields) {
  std::vector<TextTable::Column> columns{
      {"field"}, {"cases", Align::right}, {"measure (95 %)"}, {"majority class"}};
  for (const Json& model : fields.front()["models"])
    columns.push_back({without_controls(model["model"].get<std::string>())});
  TextTable table{std::move(columns)};
  for (const auto& [name, field] : fields.items()) {
    std::vector<std::string> cells{without_controls(name), field["cases"].dump()};
    // With multi_label, accuracy asks for all labels at once, and says little.
    for (const LabelMeasure& measure :
         std::span{label_measures}.first(4).subspan(field["multi_label"].get<bool>() ? 1 : 0)) {
      if (!field["majority"].contains(measure.key)) continue;
      cells.insert(cells.end(), {measure.title, estimate_cell(field["majority"][measure.key])});
      for (const Json& model : field["models"]) cells.push_back(estimate_cell(model[measure.key]));
      table.add_row(std::exchange(cells, std::vector<std::string>(2)));
    }
  }
  return table.str();
}

std::string label_outcomes_text(const Json& document, std::size_t detailed) {
  const Json& model = document["models"][detailed];
  std::string text = labels_table(model) + '\n';
  if (!document["multi_label"].get<bool>() && document["labels"].size() <= many_labels) {
    text += confusion_table(document["labels"], model["confusion"]) + '\n';
  }
  if (!model["calibration"].empty()) text += calibration_table(model["calibration"]) + '\n';
  return text + label_summary_table(document) + '\n';
}

}  // namespace hippocrypt::task
