#include "app/planning/evaluation_forecast.hpp"

#include <fmt/format.h>

#include <cmath>
#include <numbers>
#include <numeric>

#include "app/common/text_wrap.hpp"
#include "app/inference/scoring/unit_counts.hpp"
#include "federation/evaluation/patient_counts.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app {
namespace {

/// By default, one in so many patients is held out.
constexpr std::size_t patients_per_heldout = 10;

/// Appends the counts of so many cases, whose labels are equally frequent and half of them found.
void add_even_counts(const task::CountLayout& layout, double cases, std::vector<double>& counts) {
  for (const task::CountLayout& field : layout.fields) add_even_counts(field, cases, counts);
  if (!layout.fields.empty()) return;
  // Up to three counts are sums, and so are those of written answers.
  const std::size_t labels = layout.size() > 3 && !layout.has_content ? layout.labels : 1;
  for (std::size_t i = 0; i < layout.size(); ++i) {
    const bool is_mistaken = layout.kind == task::CountKind::confusion && i % (labels + 1) != 0;
    const std::size_t cells = is_mistaken ? layout.size() - labels : labels;
    counts.push_back(cases / 2 / static_cast<double>(cells));
  }
}

}  // namespace

std::optional<Notice> EvaluationForecast::public_warning(
    const federation::FederationConfig& config) {
  const federation::EvaluationConfig& settings = config.evaluation;
  if (!settings.is_enabled() || settings.counts_patients() || config.privacy.patients == 0)
    return {};
  const bool scores_all = settings.split == federation::ScoredSplit::all;
  const auto scored = config.privacy.patients / (scores_all ? 1 : patients_per_heldout);
  // A case counts once in each field. For other tasks, a patient is assumed to fill the clip.
  const double fields = std::max(1.0, static_cast<double>(config.task.fields.size()));
  double weight =
      config.task.labels.empty() ? settings.clip : std::min(1.0, settings.clip / std::sqrt(fields));
  if (settings.content) weight /= std::numbers::sqrt2;  // The two scores share the clip.
  EvaluationForecast forecast{config};
  forecast.added_ = 1;
  forecast.sums_.clear();
  add_even_counts(forecast.planned_.layout, weight * static_cast<double>(scored), forecast.sums_);
  const bool is_loss = forecast.planned_.layout.kind == task::CountKind::loss;
  const double width = forecast.half_width() / (is_loss ? settings.clip : 1);
  if (width <= 0.15) return {};
  return Notice::warning("score_hidden",
                         fmt::format("with about {} scored patients at each hospital, noise will "
                                     "hide the joint score (±{:.0f} % of its scale); hold out more "
                                     "patients, or leave it out with --set evaluation.epsilon=0",
                                     scored, 100 * width));
}

EvaluationForecast::EvaluationForecast(const federation::FederationConfig& config)
    : planned_{federation::EvaluationResult::of(config)},
      sums_(planned_.layout.size()),
      hospitals_{static_cast<std::uint32_t>(config.hospitals.size())} {}

void EvaluationForecast::add_hospital(const federation::FederationConfig& config,
                                      const model::Tokenizer& tokenizer,
                                      const federation::ScoredUnits& units) {
  ++added_;
  if (config.evaluation.counts_patients()) {
    units_ += units.size();
    return;
  }
  for (const auto& unit : units) {
    const bool is_wrong = ++units_ % 2 == 0;
    std::vector<double> counts(sums_.size());
    for (const task::Document& document : documents_to_score(config, tokenizer, unit)) {
      task::task_of(config.task).assume_counts(scoring_request(config), document, is_wrong, counts);
    }
    const double norm =
        std::sqrt(std::inner_product(counts.begin(), counts.end(), counts.begin(), 0.0));
    for (std::size_t i = 0; i < counts.size(); ++i)
      sums_[i] += counts[i] / std::max(1.0, norm / config.evaluation.clip);
  }
}

double EvaluationForecast::half_width() const {
  if (planned_.settings.counts_patients()) return count_margin(planned_.settings, hospitals_);
  federation::EvaluatedRound assumed{0, {}, hospitals_, sums_};
  for (double& count : assumed.counts) count *= static_cast<double>(hospitals_) / added_;
  const task::Estimate measure = planned_.measure_of(assumed);
  return (measure.high - measure.low) / 2;
}

std::string EvaluationForecast::text() const {
  if (planned_.settings.counts_patients()) {
    return wrap_text(
        fmt::format("{} Each 95 % interval will be about ±{:.0f} {}s.",
                    count_terms(planned_.settings), std::ceil(half_width()), planned_.unit),
        "count with noise: ");
  }
  const bool is_loss = planned_.layout.kind == task::CountKind::loss;
  const double width = half_width();
  const std::uint32_t count = planned_.settings.count(planned_.rounds_planned);
  std::string text = fmt::format(
      "{} evaluation{} on {} {}s, {} in all. The 95 % interval of the {} will be "
      "about "
      "±{}{}. The time below leaves the scoring out.",
      count, count == 1 ? "" : "s", units_, planned_.unit,
      privacy::cost_text(planned_.settings.epsilon), measure_name(planned_.layout.kind),
      is_loss ? fmt::format("{:.3f}", width) : fmt::format("{:.1f} points", 100 * width),
      added_ < hospitals_ ? ", if the other hospitals are like this one" : "");
  if (width > (is_loss ? 0.25 : 0.1)) {
    text +=
        " That hides all but large gains; evaluate less often, raise evaluation.epsilon, or hold "
        "out more patients.";
  }
  return wrap_text(text, "evaluation with noise: ");
}

nlohmann::ordered_json EvaluationForecast::json() const {
  return {{"measure",
           planned_.settings.counts_patients() ? "patients" : measure_name(planned_.layout.kind)},
          {"evaluations", planned_.settings.count(planned_.rounds_planned)},
          {"epsilon", planned_.settings.epsilon},
          {"noise_multiplier", planned_.settings.noise_multiplier},
          {"units", units_},
          {"half_width", half_width()}};
}

}  // namespace hippocrypt::app
