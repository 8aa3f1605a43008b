#include "federation/evaluation/patient_counts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <span>
#include "privacy/statement/spending.hpp"

namespace hippocrypt::federation {
namespace {

/// A Gaussian stays within so many standard deviations in 97 % of draws. Scores keep the same
/// margin above the stated 95 %.
constexpr double deviations_in_interval = 2.1701;

std::string about_text(const task::Estimate& count) {
  return fmt::format("about {:.0f} ({:.0f} to {:.0f})", count.value, count.low, count.high);
}

/// Returns 0 for a good outlook, 1 for a partial one, and 2 for a poor one.
std::size_t outlook_with(const PlannedTraining& training, double patients) {
  if (training.patients > 0) patients = std::min(patients, training.patients);
  if (patients >= training.patients_to_learn) return 0;
  return patients >= training.patients_to_learn_in_part ? 1 : 2;
}

std::string rare_entries_sentence(std::span<const task::Estimate> entries) {
  constexpr std::size_t most_named = 5;
  std::vector<std::string> rare;
  for (const task::Estimate& entry : entries) {
    if (entry.low == 0) rare.push_back(entry.name);
  }
  if (rare.empty()) return {};
  return fmt::format(" The noise hides whether there are any with {}.",
                     rare.size() > most_named ? fmt::format("{} of the entries", rare.size())
                                              : fmt::format("\"{}\"", fmt::join(rare, "\" or \"")));
}

std::string patient_bound_sentence(const PlannedTraining& training, const task::Estimate& usable) {
  const bool is_too_low = usable.low > training.patients;
  if (training.patients == 0 || (!is_too_low && 2 * usable.high >= training.patients)) return {};
  return fmt::format(
      " Training is planned for up to {:.0f}; {} (docs/how-to/counts.md says what such a change "
      "costs).",
      training.patients,
      is_too_low ? "raise privacy.patients to use them all"
                 : "lower privacy.patients if the largest hospital allows it");
}

std::string outlook_sentence(const PlannedTraining& training, const task::Estimate& usable) {
  if (training.patients_to_learn == 0) {
    return " Whether the study can work is judged only for a full training run with noise and "
           "training.recipe.";
  }
  constexpr std::array outlooks{"is likely to work", "is likely to work only in part",
                                "is unlikely to work"};
  const bool is_close = outlook_with(training, usable.low) != outlook_with(training, usable.high);
  return fmt::format(
      " These settings need about {:.0f} to learn the task, and {:.0f} to learn it in part, so the "
      "study {}{}.",
      training.patients_to_learn, training.patients_to_learn_in_part,
      outlooks.at(outlook_with(training, usable.value)),
      is_close ? ", although the count is too noisy to be sure" : "");
}

bool has_overflowed(const EvaluationConfig& settings, const EvaluatedRound& sum) {
  return sum.counts[0] < -10 * count_margin(settings, sum.scored_by) - 1;
}

}  // namespace

double entries_within_clip(const EvaluationConfig& settings) {
  return std::floor(settings.clip * settings.clip) -
         static_cast<double>(settings.counting.totals());
}

double count_margin(const EvaluationConfig& settings, std::uint32_t hospitals) {
  return deviations_in_interval * settings.noise_multiplier * settings.clip * std::sqrt(hospitals);
}

std::vector<task::Estimate> patient_estimates(const EvaluationResult& result) {
  const EvaluatedRound* sum = result.after();
  if (sum == nullptr || has_overflowed(result.settings, *sum)) return {};
  std::vector<std::string> names{"in all"};
  if (result.settings.counts_annotations()) names.emplace_back("usable for training");
  const auto& entries = result.settings.counting.entries;
  names.insert(names.end(), entries.begin(), entries.end());
  const double margin = count_margin(result.settings, sum->scored_by);
  std::vector<task::Estimate> estimates;
  estimates.reserve(names.size());
  for (std::size_t i = 0; i < names.size(); ++i) {
    const double count = sum->counts[i];
    estimates.push_back({names[i], std::max(0.0, std::round(count)),
                         std::max(0.0, std::floor(count - margin)),
                         std::ceil(std::max(0.0, count) + margin)});
  }
  return estimates;
}

const char* study_outlook(const EvaluationResult& result) {
  const PlannedTraining& training = result.settings.counting.training;
  const auto counts = patient_estimates(result);
  if (!result.settings.counts_annotations() || counts.empty() || training.patients_to_learn == 0)
    return nullptr;
  return std::array{"good", "partial", "poor"}.at(outlook_with(training, counts[1].value));
}

std::string count_verdict(const EvaluationResult& result) {
  const EvaluatedRound* sum = result.after();
  if (sum == nullptr) return "Nothing was counted; the hospitals' logs say why.";
  const PatientCountConfig& counting = result.settings.counting;
  const auto counts = patient_estimates(result);
  if (has_overflowed(result.settings, *sum))
    return "These counts are void, because their sum has overflowed; raise evaluation.clip.";
  const bool is_complete = sum->scored_by >= result.hospitals_planned;
  std::string text =
      fmt::format("There are {} {}s at {}{} hospital{}.{}", about_text(counts[0]), result.unit,
                  is_complete ? "" : fmt::format("only {} of the ", sum->scored_by),
                  result.hospitals_planned, result.hospitals_planned == 1 ? "" : "s",
                  rare_entries_sentence(std::span{counts}.subspan(counting.totals())));
  if (!result.settings.counts_annotations()) return text;
  if (is_complete) text += patient_bound_sentence(counting.training, counts[1]);
  return fmt::format("{} Training can use {} {}s.{}", text, about_text(counts[1]), result.unit,
                     outlook_sentence(counting.training, counts[1]));
}

std::string count_explanation(const EvaluationResult& result) {
  const EvaluationConfig& settings = result.settings;
  std::string text = fmt::format(
      "Each interval holds the count without noise with a probability of at least 95 %. It does "
      "not cover mistakes of the {}, and a {} at two hospitals counts twice. A hospital with a "
      "share counts only that share.",
      settings.counts_annotations() ? "annotations" : "model", result.unit);
  const double most = entries_within_clip(settings);
  if (most >= static_cast<double>(settings.counting.entries.size())) return text;
  return text + fmt::format(
                    " A {0} with more than {1:.0f} of the entries counts as less than one in each "
                    "({2:.2f} with {3:.0f}). The intervals are those of these reduced counts.",
                    result.unit, most, std::sqrt(most / (most + 1)), most + 1);
}

std::string count_terms(const EvaluationConfig& settings) {
  const PatientCountConfig& counting = settings.counting;
  std::string text = fmt::format(
      "You count all your patients in this study{} once, and send the counts with noise, {}. All "
      "parties get the sums, and may publish them.",
      settings.counts_annotations() ? " and those that training can use" : "",
      privacy::cost_text(settings.epsilon));
  if (!counting.entries.empty()) {
    text +=
        fmt::format(" This includes the patients {} each of these: {}.",
                    settings.counts_annotations() ? "annotated with" : "in whom the model finds",
                    fmt::join(counting.entries, ", "));
  }
  if (!counting.codes.empty())
    text +=
        " These are codes, so set evaluation.terminology in federation.toml to your copy of the "
        "agreed table.";
  if (counting.training.epsilon == 0) return text;
  return text + fmt::format(" The count and the planned training need a budget of {:g} together.",
                            counting.training.epsilon);
}

}  // namespace hippocrypt::federation
