#include "federation/evaluation/evaluation_file.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "base/plain_name.hpp"
#include "federation/common/versioned_json.hpp"
#include "federation/evaluation/patient_counts.hpp"

namespace hippocrypt::federation {
namespace {

using EvaluationJson = nlohmann::ordered_json;

/// The version also says what the counts are of.
enum EvaluationVersion : std::uint64_t {
  of_scores = 1,
  of_patients,
  of_fields,
  of_rouge,
  of_content
};

constexpr JsonFormat evaluation_format{
    of_scores, 16U << 20, 8, " is damaged; ask the study's coordinator for a copy",
    false,     of_content};
constexpr std::array count_kind_names{"loss",  "facts",  "confusion", "labels",
                                      "codes", "fields", "rouge"};

task::CountKind count_kind_in(const nlohmann::json& json) {
  for (std::size_t i = 0; i < count_kind_names.size(); ++i) {
    if (json.at("layout") == count_kind_names[i]) return static_cast<task::CountKind>(i);
  }
  return task::CountKind::loss;
}

task::CountLayout field_layout_in(const nlohmann::json& json) {
  task::CountLayout field{
      count_kind_in(json), json.at("labels"), json.at("multi_label"), {}, json.at("name")};
  require_json(field.kind >= task::CountKind::confusion && field.kind <= task::CountKind::codes &&
               field.labels <= task::most_head_labels && field.size() > 0);
  return field;
}

template <class Field, class Evaluation>
void evaluation_setting_fields(const Field& field, Evaluation& result) {
  field("epsilon", result.settings.epsilon);
  field("delta", result.delta);
  field("unit", result.unit);
  field("noise_multiplier", result.settings.noise_multiplier);
  field("clip", result.settings.clip);
  field("every", result.settings.every);
  field("patience", result.settings.patience);
  field("only", result.settings.only);
  field("labels", result.layout.labels);
  field("rounds_planned", result.rounds_planned);
}

template <class Field, class Evaluation>
void count_setting_fields(const Field& field, Evaluation& result) {
  auto& training = result.settings.counting.training;
  field("hospitals_planned", result.hospitals_planned);
  field("patients_planned", training.patients);
  field("patients_to_learn", training.patients_to_learn);
  field("patients_to_learn_in_part", training.patients_to_learn_in_part);
  field("budget_with_training", training.epsilon);
}

std::uint64_t version_of_result(const EvaluationResult& result) {
  if (result.layout.has_content) return of_content;
  if (result.layout.kind == task::CountKind::rouge) return of_rouge;
  if (result.layout.kind >= task::CountKind::codes) return of_fields;
  return result.settings.counts_patients() ? of_patients : of_scores;
}

EvaluationJson estimate_json(const task::Estimate& estimate) {
  return {{"value", estimate.value}, {"low", estimate.low}, {"high", estimate.high}};
}

/// Returns null for a score that is withheld.
EvaluationJson score_json(const PublishedScore& score) {
  return score.estimate ? estimate_json(*score.estimate) : EvaluationJson{};
}

/// Describes each field's counts, and gives its scores for the final adapter.
EvaluationJson fields_json(const EvaluationResult& result) {
  EvaluationJson fields;
  for (const task::CountLayout& field : result.layout.fields) {
    fields.push_back({{"name", field.name},
                      {"layout", count_kind_names.at(static_cast<std::size_t>(field.kind))},
                      {"labels", field.labels},
                      {"multi_label", field.multi_label}});
  }
  if (result.after() == nullptr) return fields;
  for (std::size_t i = 0; const PublishedField& field : result.fields_of(*result.after())) {
    EvaluationJson& measures = fields[i++]["measures"];
    for (const PublishedScore& one : {field.own, field.part}) measures[one.name] = score_json(one);
  }
  return fields;
}

EvaluationJson patient_count_json(const EvaluationResult& result) {
  const PatientCountConfig& counting = result.settings.counting;
  const auto counts = patient_estimates(result);
  const auto count = [&counts](std::size_t at) {
    return counts.empty() ? EvaluationJson{} : estimate_json(counts[at]);
  };
  const char* outlook = study_outlook(result);
  EvaluationJson json{{"source", to_string(counting.source)},
                      {"all", count(0)},
                      {"usable", result.settings.counts_annotations() ? count(1) : nullptr},
                      {"entries", EvaluationJson::array()},
                      {"entries_counted_fully", entries_within_clip(result.settings)},
                      {"outlook", outlook == nullptr ? EvaluationJson{} : EvaluationJson(outlook)}};
  for (std::size_t i = 0; i < counting.entries.size(); ++i)
    json["entries"].emplace_back(count(counting.totals() + i))["name"] = counting.entries[i];
  count_setting_fields(JsonFieldWriter{json}, result);
  return json;
}

void read_count_settings(const nlohmann::json& json, EvaluationResult& result) {
  PatientCountConfig& counting = result.settings.counting;
  counting.source =
      json.at("source") == "annotations" ? CountSource::annotations : CountSource::predictions;
  for (const auto& entry : json.at("entries"))
    counting.entries.push_back(entry.at("name").get<std::string>());
  count_setting_fields(JsonFieldReader{json}, result);
}

EvaluationResult evaluation_settings_in(const nlohmann::json& document) {
  EvaluationResult result;
  evaluation_setting_fields(JsonFieldReader{document}, result);
  const auto version = document.at("version").get<std::uint64_t>();
  if (version == of_patients) read_count_settings(document.at("count"), result);
  result.starts_untrained = document.value("starts_untrained", false);
  result.scores_items = document.value("scores_items", false);
  if (document.at("split") == "all") result.settings.split = ScoredSplit::all;
  result.layout.kind = count_kind_in(document);
  result.layout.has_content = version == of_content;
  require_json(!result.layout.has_content || result.layout.kind == task::CountKind::rouge);
  if (result.layout.kind != task::CountKind::fields) return result;
  for (const auto& field : document.at("fields"))
    result.layout.fields.push_back(field_layout_in(field));
  return result;
}

EvaluationHistory evaluation_history_in(const nlohmann::json& document) {
  EvaluationHistory history;
  document.at("rounds_trained").get_to(history.rounds_trained);
  document.at("kept_round").get_to(history.kept_round);
  for (const auto& entry : document.at("evaluations")) {
    EvaluatedRound& evaluated = history.rounds.emplace_back();
    entry.at("round").get_to(evaluated.round);
    entry.at("hospitals").get_to(evaluated.hospitals);
    entry.at("scored_by").get_to(evaluated.scored_by);
    entry.at("counts").get_to(evaluated.counts);
  }
  return history;
}

bool is_consistent(const EvaluationResult& result) {
  const auto fits = [&result](const EvaluatedRound& one) {
    return one.counts.size() == result.size() && result.layout.labels <= one.counts.size() &&
           one.scored_by >= 1 && one.scored_by <= one.hospitals.size() &&
           std::ranges::all_of(one.hospitals, is_plain_name);
  };
  const EvaluationHistory& history = result.history;
  return history.kept_round <= history.rounds_trained &&
         history.rounds_trained <= result.rounds_planned &&
         history.rounds.size() <= result.settings.count(result.rounds_planned) &&
         std::ranges::all_of(history.rounds, fits);
}

EvaluationResult with_history_in(const nlohmann::json& document, EvaluationResult result) {
  result.history = evaluation_history_in(document);
  require_json(is_consistent(result));
  return result;
}

EvaluationResult whole_evaluation_in(const nlohmann::json& document) {
  return with_history_in(document, evaluation_settings_in(document));
}

}  // namespace

EvaluationJson evaluation_json(const EvaluationResult& result) {
  const bool is_count = result.settings.counts_patients();
  const auto measure = [&](const EvaluatedRound* evaluated) {
    return is_count || evaluated == nullptr ? EvaluationJson{}
                                            : score_json(result.scores_of(*evaluated).front());
  };
  EvaluationJson document{
      {"version", version_of_result(result)},
      {"sentence", result.verdict()},
      {"measure", is_count ? "patients" : measure_name(result.layout.kind)},
      {"before", measure(result.before())},
      {"after", measure(result.after())},
      {"kept_round", result.history.kept_round},
      {"rounds_trained", result.history.rounds_trained},
      {"split", to_string(result.settings.split)},
      {"layout",
       is_count ? "patients" : count_kind_names.at(static_cast<std::size_t>(result.layout.kind))}};
  evaluation_setting_fields(JsonFieldWriter{document}, result);
  if (result.starts_untrained && !result.settings.only) document["starts_untrained"] = true;
  if (result.scores_items) document["scores_items"] = true;
  if (!is_count && result.after() != nullptr && document.at("after").is_null())
    document["is_hidden"] = true;
  if (!result.layout.fields.empty()) document["fields"] = fields_json(result);
  if (is_count) document["count"] = patient_count_json(result);
  EvaluationJson& rounds = document["evaluations"] = EvaluationJson::array();
  for (const EvaluatedRound& evaluated : result.history.rounds) {
    EvaluationJson measures;
    if (!is_count) {
      for (const PublishedScore& score : result.scores_of(evaluated))
        measures[score.name] = score_json(score);
    }
    rounds.push_back({{"round", evaluated.round},
                      {"hospitals", evaluated.hospitals},
                      {"scored_by", evaluated.scored_by},
                      {"counts", evaluated.counts},
                      {"measures", std::move(measures)}});
  }
  return document;
}

Bytes encode_evaluation(const EvaluationResult& result) {
  const std::string text = evaluation_json(result).dump(1) + '\n';
  return {text.begin(), text.end()};
}

Result<EvaluationResult> with_history(EvaluationResult own, ByteView encoded) {
  JsonFormat format = evaluation_format;
  format.version = format.newest_version = version_of_result(own);
  return decode_json(
      std::string{encoded.begin(), encoded.end()}, "the aggregator's evaluation", format,
      [&own](const nlohmann::json& document) { return with_history_in(document, std::move(own)); });
}

Result<EvaluationResult> decode_evaluation(ByteView encoded) {
  return decode_json(std::string{encoded.begin(), encoded.end()}, "the run's evaluation",
                     evaluation_format, &whole_evaluation_in);
}

Result<std::optional<EvaluationResult>> load_evaluation(const std::filesystem::path& adapter) {
  return load_json(adapter / evaluation_file, evaluation_format, &whole_evaluation_in);
}

}  // namespace hippocrypt::federation
