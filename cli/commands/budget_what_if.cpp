// What would fit: more rounds for an epsilon, and the noise for a number of rounds.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "cli/commands/budget.hpp"
#include "privacy/accounting/calibration.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::cli {
namespace {

using nlohmann::ordered_json;

Status check(const WhatIf& question) {
  if (question.target_epsilon.has_value() &&
      !(*question.target_epsilon > 0.0 && std::isfinite(*question.target_epsilon))) {
    return Error{Errc::invalid_config, fmt::format("--target-epsilon is {}; it must be a number "
                                                   "above 0",
                                                   *question.target_epsilon)};
  }
  if (question.sigma_for_rounds == std::uint64_t{0}) {
    return Error{Errc::invalid_config, "--sigma-for-rounds is 0; it must be 1 or more"};
  }
  return {};
}

/// Further rounds are taken to have the relation of the last one.
bool replaces(const privacy::BudgetReport& report) {
  return !report.rows.empty() && report.rows.back().replaces;
}

/// With shared noise, adds the second epsilon after `more` steps under `key`, and returns its text.
std::string add_collusion_after(privacy::SampledGaussian more, const federation::RunRecord& record,
                                const privacy::BudgetReport& report, const char* key,
                                ordered_json& json) {
  if (!report.collusion && !record.sharing.is_shared()) return {};
  privacy::BudgetAccountant account;
  for (const auto& event : report.events(true)) account.add(event);
  more.noise_multiplier = record.sharing.share_multiplier(more.noise_multiplier);
  account.add(more);
  const double epsilon = std::max(account.spent(report.delta).epsilon, report.evaluation.epsilon);
  json[key] = epsilon;
  const bool is_over = report.collusion && epsilon > report.collusion->budget;
  return fmt::format("; if all other hospitals collude, that makes {}{}",
                     privacy::spent_text({epsilon}),
                     is_over ? ", which collusion_budget does not allow" : "");
}

/// Adds how many more rounds, as the run takes them, keep the hospital's epsilon to `target`.
void add_rounds(double target, const federation::RunRecord& record, const HospitalBudget& budget,
                std::string& text, ordered_json& json) {
  privacy::BudgetAccountant account;
  for (const auto& event : budget.report.events()) account.add(event);
  privacy::SampledGaussian round{record.sampling_rate, record.noise_multiplier,
                                 record.steps_per_round, replaces(budget.report)};
  // An evaluation of other patients may exceed the target, although it is not among the events.
  const std::uint64_t rounds = budget.report.spent.epsilon > target
                                   ? 0
                                   : account.rounds_that_fit(round, budget.report.delta, target);
  json["rounds_that_fit"] = rounds;
  round.steps *= rounds;
  const std::string second =
      add_collusion_after(round, record, budget.report, "target_collusion_epsilon", json);
  text += fmt::format("{}: {} more rounds of {} steps at sigma {:g} keep epsilon to {:g}{}\n",
                      budget.subject(), rounds, record.steps_per_round, record.noise_multiplier,
                      target, second);
}

/// Errors: invalid_config for an infinite budget; a sigma that does not exist is part of the
/// answer.
Status add_sigma(std::uint64_t rounds, const federation::RunRecord& record,
                 const HospitalBudget& budget, std::string& text, ordered_json& json) {
  const privacy::BudgetReport& report = budget.report;
  if (!std::isfinite(report.budget)) {
    return Error{Errc::invalid_config,
                 fmt::format("--sigma-for-rounds: {} has no budget to keep to", budget.name)};
  }
  const privacy::NoiseTarget target{report.budget, report.delta, record.sampling_rate,
                                    rounds * record.steps_per_round, replaces(report)};
  const auto sigma =
      privacy::noise_multiplier_for(target, privacy::Accountant::smaller, report.events());
  if (sigma.has_value()) {
    json["sigma"] = *sigma;
    const std::string second =
        add_collusion_after({record.sampling_rate, *sigma, target.steps, replaces(report)}, record,
                            report, "sigma_collusion_epsilon", json);
    text += fmt::format("{}: {} more rounds of {} steps fit its budget at sigma {:.6g} or more{}\n",
                        budget.subject(), rounds, record.steps_per_round, *sigma, second);
  } else {
    const std::string& cause = sigma.error().detail;
    json.update({{"sigma", nullptr}, {"no_sigma", cause}});
    text += fmt::format("{}: {} more rounds do not fit: {}\n", budget.subject(), rounds, cause);
  }
  return {};
}

}  // namespace

Result<WhatIfAnswer> answer(const WhatIf& question, const federation::RunRecord& record,
                            const std::vector<HospitalBudget>& budgets) {
  HIPPOCRYPT_TRY_VOID(check(question));
  const auto& [target, rounds] = question;
  WhatIfAnswer all;
  if (target) all.json["target_epsilon"] = *target;
  if (rounds) all.json["rounds"] = *rounds;
  all.json["hospitals"] = ordered_json::array();
  for (const HospitalBudget& budget : budgets) {
    ordered_json hospital{{"name", budget.name}};
    if (target) add_rounds(*target, record, budget, all.text, hospital);
    if (rounds) HIPPOCRYPT_TRY_VOID(add_sigma(*rounds, record, budget, all.text, hospital));
    all.json["hospitals"].push_back(std::move(hospital));
  }
  return all;
}

}  // namespace hippocrypt::cli
