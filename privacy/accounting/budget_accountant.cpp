#include "privacy/accounting/budget_accountant.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace hippocrypt::privacy {
namespace {

SpentEpsilon both(const EpsilonAtOrder& rdp, const Result<double>& pld) {
  if (!pld.has_value()) return {rdp.epsilon, rdp, std::nullopt, pld.error().detail};
  return {std::min(rdp.epsilon, *pld), rdp, *pld, {}};
}

}  // namespace

std::vector<std::string> remarks(const SpentEpsilon& spent, std::uint64_t steps, double delta) {
  std::vector<std::string> lines;
  if (spent.epsilon == 0.0 && steps > 0) {
    lines.push_back(fmt::format(
        "epsilon is 0 although {} steps were taken: with this much noise and such rare sampling, "
        "one unit changes the probability of any outcome by less than delta, {:g}, in total",
        steps, delta));
  }
  if (!spent.pld.has_value() && !spent.pld_missing.empty()) {
    lines.push_back("no PLD figure: " + spent.pld_missing);
  }
  if (spent.rdp.at_grid_edge && steps > 0) {
    lines.push_back(
        fmt::format("the best Renyi order, {:g}, is the first or last of the grid: the RDP figure "
                    "is valid, but other orders may give a lower one",
                    spent.rdp.order));
  }
  return lines;
}

void BudgetAccountant::add(const SampledGaussian& event) {
  rdp_.add(event);
  pld_.add(event);
  last_spent_.reset();
}

SpentEpsilon BudgetAccountant::spent(double delta) {
  if (!last_spent_.has_value() || last_spent_->first != delta) {
    last_spent_ = std::pair{delta, both(rdp_.epsilon(delta), pld_.epsilon(delta))};
  }
  return last_spent_->second;
}

SpentEpsilon BudgetAccountant::spent_with(const SampledGaussian& event, std::uint64_t count,
                                          double delta) {
  return both(rdp_.epsilon_with(event, count, delta), pld_.epsilon_with(event, count, delta));
}

bool BudgetAccountant::fits(const SampledGaussian& event, double delta, double budget,
                            std::uint64_t count) {
  if (rdp_.epsilon_with(event, count, delta).epsilon <= budget) return true;
  const Result<double> tight = pld_.epsilon_with(event, count, delta);
  return tight.has_value() && *tight <= budget;
}

std::uint64_t BudgetAccountant::rounds_that_fit(const SampledGaussian& round, double delta,
                                                double budget) {
  return most_rounds([&](std::uint64_t count) { return fits(round, delta, budget, count); });
}

}  // namespace hippocrypt::privacy
