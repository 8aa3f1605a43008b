#include "privacy/statement/spending.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/figures.hpp"

namespace hippocrypt::privacy {

std::string spending_subject(const std::string& hospital, const std::vector<std::string>& cohorts) {
  if (cohorts.empty()) return hospital;
  return fmt::format("{}, cohort {}", hospital, fmt::join(cohorts, " and "));
}

std::string spent_cell(const Spending& spent, int decimals) {
  return epsilon_text(spent.epsilon, decimals) + collusion_suffix(spent.collusion, decimals);
}

std::string spent_text(const Spending& spent, int decimals) {
  return fmt::format("epsilon {}{} spent{}{}", epsilon_text(spent.epsilon, decimals),
                     std::isfinite(spent.budget) ? fmt::format(" of {:g}", spent.budget) : "",
                     spent.hospital.empty() ? "" : " at " + spent.hospital,
                     collusion_suffix(spent.collusion, decimals));
}

std::string worst_spending(std::span<const Spending> accounts) {
  if (accounts.empty()) return {};
  Spending worst = std::ranges::max(accounts, {}, &Spending::epsilon);
  double second = worst.epsilon;
  for (const Spending& one : accounts) {
    if (!one.collusion) continue;
    second = std::max(second, one.collusion->epsilon);
    worst.collusion = Collusion{second};
  }
  return "worst " + spent_text(worst, 2);
}

std::string spending_range(const Spending& before, double after) {
  return fmt::format("epsilon from {} to {}", spent_cell(before), epsilon_text(after));
}

std::string limit_text(double epsilon, double delta) {
  return std::isinf(epsilon) ? "unlimited" : fmt::format("{:g} at delta {:g}", epsilon, delta);
}

std::string cost_text(double epsilon) { return fmt::format("at a cost of epsilon {:g}", epsilon); }

}  // namespace hippocrypt::privacy
