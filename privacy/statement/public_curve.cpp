#include "privacy/statement/public_curve.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "privacy/accounting/budget_accountant.hpp"
#include "privacy/statement/figures.hpp"

namespace hippocrypt::privacy {
namespace {

/// A chart cannot tell more points apart.
constexpr std::uint32_t most_curve_points = 300;
/// No ledger holds more.
constexpr std::uint64_t most_planned_rounds = 1 << 20;

std::vector<std::uint32_t> rounds_to_draw(std::uint32_t rounds) {
  const std::uint32_t stride = 1 + rounds / (most_curve_points + 1);
  std::vector<std::uint32_t> drawn;
  for (std::int64_t round = rounds; round > 1; round -= stride)
    drawn.push_back(static_cast<std::uint32_t>(round));
  if (rounds > 0) drawn.push_back(1);
  std::ranges::reverse(drawn);
  return drawn;
}

}  // namespace

std::vector<PlannedSteps> planned_steps(const RunBound& bound, std::uint64_t rounds,
                                        std::uint64_t steps_per_round) {
  const std::uint64_t steps = std::min(rounds, most_planned_rounds) * steps_per_round;
  auto stretches = bound.training;
  std::ranges::sort(stretches);
  std::vector<PlannedSteps> planned;
  std::uint64_t done = 0;
  for (auto [noise, left] : stretches) {
    while (left > 0 && done < steps) {
      const std::uint64_t taken = std::min(left, steps_per_round - done % steps_per_round);
      planned.push_back({done / steps_per_round + 1, {bound.sampling_rate, noise, taken}});
      left -= taken;
      done += taken;
    }
  }
  return planned;
}

std::vector<RoundEpsilon> public_curve(const StatedRun& run, std::uint32_t rounds,
                                       std::uint32_t steps_per_round) {
  if (!run.bound || run.lacks_noise()) return {};
  const std::vector<PlannedSteps> planned = planned_steps(*run.bound, rounds, steps_per_round);
  auto next = planned.begin();
  BudgetAccountant account;
  std::vector<RoundEpsilon> curve;
  for (const std::uint32_t round : rounds_to_draw(rounds)) {
    for (; next != planned.end() && next->round <= round; ++next) account.add(next->steps);
    curve.push_back({round, account.spent(run.bound->delta).epsilon});
  }
  return curve;
}

std::string curve_explanation(const RoundEpsilon& last, const Statement& statement) {
  std::string text = fmt::format(
      "The curve is derived from the public settings of this run's training, for a hospital that "
      "takes part in every round. It reaches {} after round {}.",
      epsilon_text(last.epsilon), last.round);
  if (statement.collusion) text += " It holds under the same condition as the first epsilon.";
  if (!statement.epsilon || epsilon_text(*statement.epsilon) == epsilon_text(last.epsilon))
    return text;
  return fmt::format(
      "{} The model's epsilon is higher, because it covers {}all planned steps, a few that a crash "
      "could waste, any private evaluation, and a hospital with more patients than it declared.",
      text, statement.has_earlier_runs ? "its earlier runs, " : "");
}

}  // namespace hippocrypt::privacy
