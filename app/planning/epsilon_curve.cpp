#include "app/planning/epsilon_curve.hpp"

#include <algorithm>
#include <cmath>

#include "app/records/report/chart.hpp"
#include "privacy/accounting/budget_accountant.hpp"
#include "privacy/statement/collusion_wording.hpp"

namespace hippocrypt::app {
namespace {

ChartSeries planned_epsilon_series(const federation::FederationConfig& config, const char* name,
                                   double noise) {
  constexpr std::uint32_t most_points = 20;
  const std::uint32_t rounds = config.run.rounds;
  const auto& settings = config.privacy;
  ChartSeries series{name, {}};
  const privacy::SampledGaussian round{settings.sampling_rate, noise, config.run.steps_per_round};
  const std::uint32_t stride = std::max(1U, rounds / most_points);
  privacy::BudgetAccountant account;
  for (std::uint32_t i = 1; federation::is_private(settings) && i <= rounds; ++i) {
    account.add(round);
    if (i % stride != 0 && i != rounds) continue;
    series.points.push_back({static_cast<double>(i), account.spent(settings.delta).epsilon});
  }
  return series;
}

}  // namespace

std::string epsilon_curve(const federation::FederationConfig& config) {
  const auto& settings = config.privacy;
  LineChart chart;
  chart.title = "Epsilon spent after each round";
  chart.x_label = "round";
  chart.y_label = "epsilon spent";
  chart.series = {planned_epsilon_series(config, "epsilon", settings.noise_multiplier)};
  if (config.shares_noise()) {
    const double share = config.noise_sharing().share_multiplier(settings.noise_multiplier);
    chart.series.push_back(planned_epsilon_series(config, privacy::collusion_heading, share));
  }
  chart.from_zero = true;
  const double budget =
      config.hospitals.empty() ? settings.budget : config.budget_of(config.hospitals.front());
  if (std::isfinite(budget)) chart.levels = {{budget, "budget"}};
  return line_chart(chart);
}

}  // namespace hippocrypt::app
