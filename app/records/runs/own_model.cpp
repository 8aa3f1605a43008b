#include "app/records/runs/own_model.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cmath>

#include "base/text_table.hpp"
#include "federation/common/versioned_json.hpp"
#include "task/config/verdict_rule.hpp"

namespace hippocrypt::app {
namespace {

constexpr federation::JsonFormat own_model_format{1, 1U << 20, 6, " is damaged; delete the file"};

template <class Field, class Model>
void compared_model_fields(const Field& field, Model& model) {
  field("name", model.name);
  field("run", model.run);
  field("value", model.value, 0);
  field("low", model.low, 0);
  field("high", model.high, 0);
  field("gain", model.gain, 0);
  field("gain_low", model.gain_low, 0);
  field("gain_high", model.gain_high, 0);
}

const char* compared_title(const ComparedModel& model) {
  if (model.name == "study") return "the study's model";
  if (model.name == "start") return "the public start";
  if (model.name == "names") return "the names alone";
  return model.name == "alone" ? "our own alone" : "our own from the study";
}

bool is_clear(const OwnModelComparison& result, const ComparedModel& model) {
  return task::ScoreGain{model.gain_low, model.gain_high, result.patients}.is_clear();
}

/// The study's model also knows the other hospitals' cases, which these patients cannot show.
bool is_tie_with_study(const OwnModelComparison& result, const ComparedModel& model) {
  constexpr double least_useful_gain = 0.01;
  return model.name == "study" && !is_clear(result, model) && model.gain < least_useful_gain;
}

/// Compares with the best model that the hospital has without joining.
std::string joining_sentence(const OwnModelComparison& result, const ComparedModel& alone) {
  const bool is_free_better = result.free && result.free->value > alone.value;
  const ComparedModel& best = is_free_better ? *result.free : alone;
  if (!is_clear(result, best)) return "These patients do not show whether joining has paid.";
  return fmt::format("Joining has {}: the own model is {:.1f} points {} than {}.",
                     best.gain > 0 ? "paid" : "not paid here", 100 * std::abs(best.gain),
                     best.gain > 0 ? "better" : "worse",
                     is_free_better ? compared_title(best) : "one trained alone");
}

std::string recommendation_of(const OwnModelComparison& result) {
  const ComparedModel& best = result.recommended();
  if (is_tie_with_study(result, best)) {
    return fmt::format(
        "Our own model gains less than 1 point on the study's, and may have forgotten the other "
        "hospitals' cases. Use the study's model: --run {}",
        best.run);
  }
  std::vector<std::string> close;
  for (const ComparedModel& model : result.models) {
    if (model.name != "own" && !is_clear(result, model)) close.emplace_back(compared_title(model));
  }
  if (best.name != "own" || close.empty())
    return fmt::format("Use {}, which scores best: --run {}", compared_title(best), best.run);
  return fmt::format(
      "There are too few held-out patients to show a difference from {}. The best default is {}: "
      "--run {}",
      word_list(close, "or"), compared_title(best), best.run);
}

}  // namespace

const ComparedModel& OwnModelComparison::recommended() const {
  return *std::ranges::min_element(models, {}, [this](const ComparedModel& model) {
    if (is_tie_with_study(*this, model)) return 0.0;  // It stands before the own model.
    return model.name == "own" || is_clear(*this, model) ? model.gain : 1.0;
  });
}

privacy::Passage OwnModelComparison::passage() const {
  privacy::Passage text{fmt::format("{} on {} notes of {} held-out patients, with 95 % intervals",
                                    measure, notes, patients)};
  text.heading.front() = static_cast<char>(std::toupper(text.heading.front()));
  text.table.push_back({"model", measure, "gain of our own from the study"});
  std::vector<ComparedModel> rows = models;
  if (free) rows.insert(rows.begin(), *free);
  for (const ComparedModel& model : rows) {
    text.table.push_back({compared_title(model),
                          fmt::format("{:.1f} % ({:.1f} to {:.1f})", 100 * model.value,
                                      100 * model.low, 100 * model.high),
                          model.name == "own"
                              ? ""
                              : fmt::format("{:+.1f} ({:+.1f} to {:+.1f})", 100 * model.gain,
                                            100 * model.gain_low, 100 * model.gain_high)});
    if (model.name == "alone") text.paragraphs.push_back(joining_sentence(*this, model));
  }
  text.paragraphs.push_back(recommendation_of(*this));
  return text;
}

nlohmann::ordered_json OwnModelComparison::json() const {
  const privacy::Passage text = passage();
  nlohmann::ordered_json value{{"version", own_model_format.version},
                               {"measure", measure},
                               {"notes", notes},
                               {"patients", patients},
                               {"recommended", recommended().name},
                               {"heading", text.heading},
                               {"table", text.table},
                               {"sentences", text.paragraphs}};
  for (const ComparedModel& model : models)
    compared_model_fields(federation::JsonFieldWriter{value["models"].emplace_back()}, model);
  if (free) compared_model_fields(federation::JsonFieldWriter{value["free"]}, *free);
  return value;
}

Status save_own_model(const std::filesystem::path& run_folder, const OwnModelComparison& result) {
  const auto text = result.json().dump(2, ' ', false, nlohmann::json::error_handler_t::replace);
  return write_file_atomically(run_folder / own_model_file, as_bytes(text + '\n'), Readers::owner);
}

Result<std::optional<OwnModelComparison>> load_own_model(const std::filesystem::path& run_folder) {
  const auto read = [](const nlohmann::json& value) {
    OwnModelComparison result{value.at("measure"), value.at("notes"), value.at("patients")};
    for (const nlohmann::json& entry : value.at("models"))
      compared_model_fields(federation::JsonFieldReader{entry}, result.models.emplace_back());
    if (value.contains("free"))
      compared_model_fields(federation::JsonFieldReader{value["free"]}, result.free.emplace());
    federation::require_json(!result.models.empty());
    return result;
  };
  return federation::load_json(run_folder / own_model_file, own_model_format, read);
}

}  // namespace hippocrypt::app
