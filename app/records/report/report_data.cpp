#include "app/records/report/report_data.hpp"

#include <limits>
#include <nlohmann/json.hpp>

#include "federation/common/versioned_json.hpp"
#include "task/scoring/report.hpp"

namespace hippocrypt::app {
namespace {

constexpr federation::JsonFormat scores_format(std::uint64_t version,
                                               bool may_lack_version = false) {
  return {version, 16U << 20, 16, " is damaged; delete the file", may_lack_version};
}

double loss_from(const nlohmann::json& value) {
  return value.is_null() ? std::numeric_limits<double>::quiet_NaN() : value.get<double>();
}

Comparison comparison_in(const nlohmann::json& value) {
  Comparison comparison;
  comparison.pooled_tokens = value.at("pooled_tokens").get<std::uint64_t>();
  comparison.start = loss_from(value.at("start"));
  comparison.federated = loss_from(value.at("federated"));
  for (const auto& [name, loss] : value.at("alone").items()) {
    comparison.alone[name] = loss_from(loss);
  }
  if (value.contains("own_notes")) {
    value.at("own_notes").at("table").get_to(comparison.own_notes);
    value.at("own_notes").at("sentence").get_to(comparison.own_notes_sentence);
  }
  return comparison;
}

std::string title_of_model(const nlohmann::json& model) {
  return model.at(model.contains("title") ? "title" : "model");
}

/// Returns the scored models, with a starting adapter after the base model.
nlohmann::json models_with_start(const nlohmann::json& value) {
  nlohmann::json models = value.at("models");
  if (value.contains("start") && !models.empty())
    models.insert(models.begin() + 1, value.at("start"));
  return models;
}

FactResults fact_results_in(const nlohmann::json& value) {
  FactResults results{value.at("notes"), value.at("patients"), {}, value.value("threshold", 0.0)};
  for (const auto& model : models_with_start(value)) {
    const auto& strict = model.at("all").at("strict");
    results.adapters.push_back({title_of_model(model), strict.at("f1"), strict.at("f1_low"),
                                strict.at("f1_high"), model.at("all").at("lenient").at("f1")});
  }
  return results;
}

LabelResults label_results_in(const nlohmann::json& value) {
  LabelResults results;
  if (value.contains("fields")) {
    for (const auto& [name, field] : value.at("fields").items())
      results.fields.emplace_back(label_results_in(field)).name = name;
    return results;
  }
  results = {value.at("notes"), value.at("patients"), {}, value.value("cases", value.at("notes"))};
  const auto add = [&results](const nlohmann::json& model) {
    const auto estimate = [&model](const char* key) -> std::optional<LabelEstimate> {
      const auto one = model.value(key, nlohmann::json{});
      if (one.is_null()) return {};
      return LabelEstimate{one.at("value"), one.at("low"), one.at("high")};
    };
    results.adapters.push_back({title_of_model(model), estimate("accuracy"), estimate("macro_f1"),
                                estimate("auroc"), estimate("calibration_error"),
                                estimate("micro_f1"), estimate("precision_at_5")});
  };
  add(value.at("majority"));
  for (const auto& model : models_with_start(value)) add(model);
  return results;
}

LabelResults label_results_with_trade(const nlohmann::json& value) {
  LabelResults results = label_results_in(value);
  results.trade = trade_tables(value);
  for (const auto& field : value.value("answered", nlohmann::json::array())) {
    results.curves.push_back({field.at("field"), {}});
    for (const auto& point : field.at("curve")) {
      results.curves.back().points.push_back(
          {100 * point.at("share").get<double>(), 100 * point.at("accuracy").get<double>()});
    }
  }
  return results;
}

}  // namespace

void use_titles(ReportData& data) {
  std::map<std::string, std::string> titles;
  for (auto& hospital : data.record.hospitals) {
    if (!hospital.title.empty()) titles[hospital.name] = hospital.title;
  }
  if (titles.empty()) return;
  const auto shown = [&titles](const std::string& name) {
    const auto title = titles.find(name);
    return title == titles.end() ? name : title->second;
  };
  const auto rename_keys = [&shown](auto& by_hospital) {
    std::remove_reference_t<decltype(by_hospital)> renamed;
    for (auto& [name, value] : by_hospital) renamed.emplace(shown(name), std::move(value));
    by_hospital = std::move(renamed);
  };
  for (auto& hospital : data.record.hospitals) hospital.name = shown(hospital.name);
  for (auto& curve : data.epsilon.curves) curve.hospital = shown(curve.hospital);
  for (auto& row : data.privacy) row.hospital = shown(row.hospital);
  rename_keys(data.history.hospitals);
  for (auto& [number, round] : data.history.rounds) {
    for (std::string& name : round.contributed) name = shown(name);
    rename_keys(round.absent);
  }
  if (data.comparison) rename_keys(data.comparison->alone);
  if (!data.reported) return;
  for (auto& reported : data.reported->budgets.statements) {
    reported.statement.hospital = shown(reported.statement.hospital);
  }
  for (std::string& name : data.reported->silent) name = shown(name);
}

Result<std::optional<Comparison>> load_comparison(const std::filesystem::path& run_folder) {
  return load_json(run_folder / "alone.json", scores_format(comparison_version, true),
                   comparison_in);
}

Result<std::optional<FactResults>> load_fact_results(const std::filesystem::path& run_folder) {
  return load_json(run_folder / "extraction.json", scores_format(task::report_version),
                   fact_results_in);
}

Result<std::optional<LabelResults>> load_label_results(const std::filesystem::path& run_folder) {
  federation::JsonFormat format = scores_format(task::report_version);
  format.newest_version = task::field_report_version;
  format.max_bytes *= 8;  // Each of thousands of labels has its scores.
  return load_json(run_folder / "classification.json", format, label_results_with_trade);
}

}  // namespace hippocrypt::app
