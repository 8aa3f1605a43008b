#pragma once
// The parts of `hippocrypt budget`: plans, accounts, the privacy statement, and what would fit.

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "app/records/runs/run_budgets.hpp"
#include "cli/support/app_names.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/statement/statement.hpp"

namespace hippocrypt::cli {

struct PlanQuestion {
  std::optional<double> sampling_rate;
  std::optional<double> noise_multiplier;
  std::optional<std::uint64_t> steps;
  double delta = 1e-5;
  std::optional<double> target_epsilon;
};

/// Prints epsilon of (q, sigma, steps); with a target also the steps that fit it and the sigma that
/// it needs. Sigma may be missing where a target is given. Errors: invalid_config (a flag is
/// missing or its value is not allowed; named).
Status show_plan(const PlanQuestion& question, bool as_json);

/// The accounts in the user's ledger home, at `delta`. JSON: {home, delta, accounts[{hospital,
/// unit, epsilon, steps, runs[{run, rounds, steps, epsilon, last_charge}]}]}, where a run's epsilon
/// is that of its cohort after it; each account also has its `cohorts`. Errors: those of
/// ledger_home and of reading a ledger.
Status show_accounts(bool as_json, bool lists_rounds);

/// `model` is the statement of the run's adapter.
std::string statement_text(const privacy::Statement& model, const federation::RunRecord& record,
                           const std::vector<HospitalBudget>& budgets);
nlohmann::ordered_json statement_json(const privacy::Statement& model,
                                      const federation::RunRecord& record,
                                      const std::vector<HospitalBudget>& budgets);

struct WhatIf {
  std::optional<double> target_epsilon;
  std::optional<std::uint64_t> sigma_for_rounds;

  bool asks() const { return target_epsilon || sigma_for_rounds; }
};

struct WhatIfAnswer {
  std::string text;
  nlohmann::ordered_json json;
};

/// Rounds have the run's q, sigma and steps. Errors: invalid_config (a target that is not a number
/// above 0, no rounds, an infinite budget to keep to).
Result<WhatIfAnswer> answer(const WhatIf& question, const federation::RunRecord& record,
                            const std::vector<HospitalBudget>& budgets);

}  // namespace hippocrypt::cli
