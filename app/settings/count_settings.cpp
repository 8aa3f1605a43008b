// evaluation.count: its rules, and how it turns the settings of a training run into those of a
// count.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "app/settings/noise_limits.hpp"
#include "app/settings/recipe.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/settings/sections.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/evaluation/patient_counts.hpp"
#include "task/config/counted_value.hpp"
#include "task/config/label_fields.hpp"

namespace hippocrypt::app {
namespace {

/// By default a patient counts fully with so many entries. The noise grows with their root.
constexpr std::size_t full_single_labels = 2, full_other_entries = 6;

/// Returns an empty text if the list can be counted.
std::string counted_values_problem(const federation::FederationConfig& config,
                                   const std::vector<std::string>& values, const std::string& key) {
  const auto& kinds = config.task.kinds;
  if (values.empty()) return {};
  if (!config.evaluation.counts_patients())
    return "is for a count of patients; set evaluation.count, or " + key + " = []";
  if (kinds.empty()) return "is for the facts of an extraction task; leave it out";
  if (values.size() > task::most_task_values)
    return fmt::format("has more than {} entries; shorten it", task::most_task_values);
  std::set<std::pair<std::string_view, std::string>> seen;
  for (const std::string& entry : values) {
    const auto [kind, value] = task::counted_value(entry);
    if (!task::is_task_value(entry) || !task::is_task_value(value)) {
      return fmt::format("needs a value in each entry, on one line of at most {} bytes",
                         task::most_task_value_bytes);
    }
    if (!kind.empty() && !task::has_kind(config.task, kind)) {
      return fmt::format("\"{}\" is not among task.kinds; write KIND=VALUE with {}", kind,
                         word_list(kinds, "or"));
    }
    if (!seen.emplace(kind, task::label_key(value)).second)
      return fmt::format("lists \"{}\" twice; remove one", entry);
  }
  return {};
}

Status check_counted_lists(const Document& document, const federation::FederationConfig& config) {
  const federation::PatientCountConfig& counting = config.evaluation.counting;
  if (!counting.codes.empty() && !counting.values.empty())
    return document.problem("evaluation.codes",
                            "replaces evaluation.values; set one of them to []");
  const char* const key = counting.codes.empty() ? "evaluation.values" : "evaluation.codes";
  const std::string problem = counted_values_problem(
      config, counting.codes.empty() ? counting.values : counting.codes, key);
  if (problem.empty()) return {};
  return document.problem(key, problem);
}

/// Replaces the name of a run by its adapter, so that the console checks the path that is read.
void locate_assertion_run(std::filesystem::path& path) {
  if (path.empty() || is_there(path / "adapter_config.json")) return;
  if (const auto run = find_run(path.string())) path = *run / "adapter";
}

Status derive_count_entries(const Document& document, federation::FederationConfig& config) {
  federation::EvaluationConfig& evaluation = config.evaluation;
  federation::PatientCountConfig& counting = evaluation.counting;
  const bool has_labels = !config.task.labels.empty();
  counting.entries = has_labels ? config.task.labels : config.task.kinds;
  if (!counting.values.empty()) counting.entries = counting.values;
  if (!counting.codes.empty()) counting.entries = counting.codes;
  if (counting.entries.empty() && !evaluation.counts_annotations()) {
    return document.problem("evaluation.count",
                            "\"predictions\" needs a task with labels or kinds; use "
                            "\"annotations\" to count patients in all");
  }
  if (evaluation.clip > 0) {
    if (entries_within_clip(evaluation) >= 1) return {};
    return document.problem("evaluation.clip",
                            "is too small to count a patient fully; raise it to 2, or set it to 0");
  }
  const std::size_t most = std::min(
      counting.entries.size(),
      std::max<std::size_t>(config.task.fields.size(), has_labels && !has_multi_label(config.task)
                                                           ? full_single_labels
                                                           : full_other_entries));
  // The clip is just above the largest norm, so that no rounding reduces a patient's counts.
  evaluation.clip = (std::floor(1000 * std::sqrt(counting.totals() + most)) + 1) / 1000;
  config.derived.push_back({"evaluation.clip", fmt::format("{:g}", evaluation.clip),
                            fmt::format("a patient counts fully with up to {} entries", most)});
  return {};
}

/// The remaining noise of a run is inversely proportional to the patients who really take part.
federation::PlannedTraining planned_training(const federation::FederationConfig& config) {
  const auto hospitals = static_cast<double>(config.hospitals.size());
  federation::PlannedTraining planned{hospitals * static_cast<double>(config.privacy.patients)};
  if (config.evaluation.is_enabled()) {
    planned.evaluation_noise =
        config.evaluation.noise_multiplier / std::sqrt(config.evaluation.count(config.run.rounds));
  }
  const std::uint64_t steps = std::uint64_t{config.run.rounds} * config.run.steps_per_round;
  if (config.training.recipe == 0 || steps < least_steps_to_learn) return planned;
  const double assumed = hospitals * config.privacy.expected_lot / config.privacy.sampling_rate;
  const double noise = 1000 * step_noise(config, config.hospitals.size()) / std::sqrt(steps);
  planned.patients_to_learn = 10 * std::ceil(assumed * noise / noise_limits(config).good / 10);
  planned.patients_to_learn_in_part =
      10 * std::ceil(assumed * noise / noise_limits(config).partial / 10);
  return planned;
}

/// Refuses a count after which the budget would not cover the training that it is meant to prepare.
Status plan_training_after_count(const Document& document, federation::FederationConfig training,
                                 federation::FederationConfig& config) {
  if (training.evaluation.only || !federation::is_private(training.privacy)) return {};
  federation::PlannedTraining& planned = config.evaluation.counting.training;
  planned = planned_training(training);
  if (config.privacy.ledger == federation::LedgerPlace::run) return {};
  training.evaluation.counting = {.epsilon = config.evaluation.epsilon, .comes_first = true};
  planned.epsilon = std::ceil(10 * planned_statement(training).epsilon.value_or(HUGE_VAL)) / 10;
  const auto is_short = [&](const federation::HospitalConfig& hospital) {
    return !(hospital.budget > 0) && config.privacy.budget < planned.epsilon;
  };
  if (std::ranges::none_of(config.hospitals, is_short)) return {};
  return document.problem(
      "evaluation.count",
      fmt::format("the count and the training run after it need a budget of {0:g} together, but it "
                  "is {1:g}; set privacy.budget = {0:g}, or set privacy.budget = {1:g} and lower "
                  "privacy.epsilon{2}",
                  planned.epsilon, config.privacy.budget,
                  training.evaluation.is_enabled() ? " and evaluation.epsilon" : ""));
}

}  // namespace

Status derive_evaluation(const Document& document, federation::FederationConfig& config) {
  HIPPOCRYPT_TRY_VOID(check_counted_lists(document, config));
  locate_assertion_run(config.evaluation.counting.assertion);
  federation::EvaluationConfig& evaluation = config.evaluation;
  if (evaluation.counting.comes_first && (evaluation.counts_patients() || evaluation.only)) {
    return document.problem("evaluation.count_first",
                            "plans a count before a training run, and this run trains nothing; set "
                            "it to false");
  }
  if (!evaluation.counts_patients()) return derive_scoring(document, config);
  federation::FederationConfig training = config;
  training.evaluation.counting = {};
  evaluation = {.epsilon = evaluation.counting.epsilon,
                .clip = evaluation.clip,
                .only = true,
                .split = federation::ScoredSplit::all,
                .counting = evaluation.counting};
  HIPPOCRYPT_TRY_VOID(derive_count_entries(document, config));
  HIPPOCRYPT_TRY_VOID(derive_scoring(document, config));
  if (!evaluation.counts_annotations()) return {};
  if (training.evaluation.is_enabled()) HIPPOCRYPT_TRY_VOID(derive_scoring(document, training));
  return plan_training_after_count(document, training, config);
}

}  // namespace hippocrypt::app
