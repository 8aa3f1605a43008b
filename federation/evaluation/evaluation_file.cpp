#include "federation/evaluation/evaluation_file.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "base/file.hpp"
#include "base/format_version.hpp"
#include "base/json_nesting.hpp"
#include "base/plain_name.hpp"

namespace hippocrypt::federation {
namespace {

using EvaluationJson = nlohmann::ordered_json;

constexpr std::uint64_t evaluation_version = 1;
constexpr std::size_t max_evaluation_bytes = std::size_t{16} << 20;
constexpr std::size_t max_evaluation_depth = 6;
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
  evaluation_setting_fields([&](const char* key, auto& value) { document.at(key).get_to(value); },
                            result);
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

Result<EvaluationResult> decode_evaluation(const std::string& name, ByteView encoded,
                                           std::optional<EvaluationResult> own) {
  Error damaged{Errc::malformed, name + " is damaged; ask the study's coordinator for a copy"};
  if (encoded.size() > max_evaluation_bytes) return damaged;
  const std::string text{encoded.begin(), encoded.end()};
  if (is_nested_deeper(text, max_evaluation_depth)) return damaged;
  try {
    const auto document = nlohmann::json::parse(text);
    HIPPOCRYPT_TRY_VOID(
        check_version(name, document.at("version").get<std::uint64_t>(), evaluation_version));
    EvaluationResult result = own ? std::move(*own) : evaluation_settings_in(document);
    result.history = evaluation_history_in(document);
    if (!is_consistent(result)) return damaged;
    return result;
  } catch (const nlohmann::json::exception&) {
    return damaged;
  }
}

}  // namespace

EvaluationJson evaluation_json(const EvaluationResult& result) {
  const auto measure = [&result](const EvaluatedRound* evaluated) {
    return evaluated == nullptr ? EvaluationJson{} : estimate_json(result.measure_of(*evaluated));
  };
  EvaluationJson document{
      {"version", evaluation_version},
      {"sentence", result.verdict()},
      {"measure", measure_name(result.layout.kind)},
      {"before", measure(result.before())},
      {"after", measure(result.after())},
      {"kept_round", result.history.kept_round},
      {"rounds_trained", result.history.rounds_trained},
      {"split", to_string(result.settings.split)},
      {"layout", count_kind_names.at(static_cast<std::size_t>(result.layout.kind))}};
  evaluation_setting_fields([&](const char* key, const auto& value) { document[key] = value; },
                            result);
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
  return decode_evaluation("the aggregator's evaluation", encoded, std::move(own));
}

Result<std::optional<EvaluationResult>> load_evaluation(const std::filesystem::path& adapter) {
  const auto file = adapter / evaluation_file;
  if (!is_there(file)) return std::optional<EvaluationResult>{};
  HIPPOCRYPT_TRY(const Bytes encoded, read_file(file, max_evaluation_bytes));
  HIPPOCRYPT_TRY(auto result, decode_evaluation(file.string(), encoded, std::nullopt));
  return std::optional{std::move(result)};
}

}  // namespace hippocrypt::federation
