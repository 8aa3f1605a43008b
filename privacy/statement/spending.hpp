#pragma once
// Words what ledgers have spent or will spend. None of it is a claim about a model, which only the
// headline of a statement makes.

#include <limits>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "privacy/accounting/collusion.hpp"

namespace hippocrypt::privacy {

struct Spending {
  double epsilon = 0;
  std::optional<Collusion> collusion = {};
  double budget = std::numeric_limits<double>::infinity();  ///< Only a finite one is shown.
  std::string hospital = {};
};

/// Returns whose figures follow, such as "anna, cohort 2025", or "anna" without cohorts.
std::string spending_subject(const std::string& hospital, const std::vector<std::string>& cohorts);

/// Returns the figure with that of collusion, for a column whose heading says that it is spent.
std::string spent_cell(const Spending& spent, int decimals = 4);

/// Returns "epsilon 1.3700 of 8 spent", followed by the figure of collusion.
std::string spent_text(const Spending& spent, int decimals = 4);

/// Returns "worst epsilon 5.57 of 8 spent at NAME". No account exceeds that figure, or the one of
/// collusion that follows it. The text is empty without accounts.
std::string worst_spending(std::span<const Spending> accounts);

/// Returns "epsilon from 1.0000 to 2.2600", which follows a verb such as "takes".
std::string spending_range(const Spending& before, double after);

/// Returns "8 at delta 1e-05".
std::string limit_text(double epsilon, double delta);

/// Returns "at a cost of epsilon 2" for a count or an evaluation with this setting.
std::string cost_text(double epsilon);

}  // namespace hippocrypt::privacy
