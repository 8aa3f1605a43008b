#include "federation/evaluation/evaluation_file.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "base/plain_name.hpp"
#include "federation/common/versioned_json.hpp"

namespace hippocrypt::federation {
namespace {

using EvaluationJson = nlohmann::ordered_json;

constexpr JsonFormat evaluation_format{1, 16U << 20, 6,
                                       " is damaged; ask the study's coordinator for a copy"};
constexpr std::array count_kind_names{"loss", "facts", "confusion", "labels"};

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

EvaluationJson estimate_json(const task::Estimate& estimate) {
  return {{"value", estimate.value}, {"low", estimate.low}, {"high", estimate.high}};
}

EvaluationResult evaluation_settings_in(const nlohmann::json& document) {
  EvaluationResult result;
  evaluation_setting_fields(JsonFieldReader{document}, result);
  if (document.at("split") == "all") result.settings.split = ScoredSplit::all;
  for (std::size_t i = 0; i < count_kind_names.size(); ++i) {
    if (document.at("layout") == count_kind_names[i])
      result.layout.kind = static_cast<task::CountKind>(i);
  }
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
    return one.counts.size() == result.layout.size() && result.layout.labels <= one.counts.size() &&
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

}  // namespace

EvaluationJson evaluation_json(const EvaluationResult& result) {
  const auto measure = [&result](const EvaluatedRound* evaluated) {
    return evaluated == nullptr ? EvaluationJson{} : estimate_json(result.measure_of(*evaluated));
  };
  EvaluationJson document{
      {"version", evaluation_format.version},
      {"sentence", result.verdict()},
      {"measure", measure_name(result.layout.kind)},
      {"before", measure(result.before())},
      {"after", measure(result.after())},
      {"kept_round", result.history.kept_round},
      {"rounds_trained", result.history.rounds_trained},
      {"split", to_string(result.settings.split)},
      {"layout", count_kind_names.at(static_cast<std::size_t>(result.layout.kind))}};
  evaluation_setting_fields(JsonFieldWriter{document}, result);
  EvaluationJson& rounds = document["evaluations"] = EvaluationJson::array();
  for (const EvaluatedRound& evaluated : result.history.rounds) {
    EvaluationJson measures;
    for (const task::Estimate& estimate : estimates_of(result.counts_of(evaluated)))
      measures[estimate.name] = estimate_json(estimate);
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
  return decode_json(
      std::string{encoded.begin(), encoded.end()}, "the aggregator's evaluation", evaluation_format,
      [&own](const nlohmann::json& document) { return with_history_in(document, std::move(own)); });
}

Result<std::optional<EvaluationResult>> load_evaluation(const std::filesystem::path& adapter) {
  return load_json(adapter / evaluation_file, evaluation_format, [](const nlohmann::json& json) {
    return with_history_in(json, evaluation_settings_in(json));
  });
}

}  // namespace hippocrypt::federation
