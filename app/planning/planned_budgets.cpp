#include "app/planning/planned_budgets.hpp"

#include <fmt/format.h>

#include "app/common/json_output.hpp"
#include "app/common/quantities.hpp"
#include "app/common/text_wrap.hpp"
#include "base/text_table.hpp"
#include "federation/common/collusion_fields.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/figures.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app {
namespace {

using federation::BudgetForecast;
using nlohmann::ordered_json;

std::string rounds_text(const BudgetForecast& budget, std::uint32_t planned) {
  if (budget.rounds == planned) return fmt::format("all {}", planned);
  if (budget.rounds == 0) return "none";
  return fmt::format("{} of {}, the last is round {}", budget.rounds, planned, budget.last_round);
}

/// Until an account has shared noise, its two epsilons are the same.
std::vector<std::string> planned_collusion_row(const BudgetForecast& budget) {
  const auto second = [](const std::optional<privacy::Collusion>& collusion, double first) {
    return budget_figure(collusion ? collusion->epsilon : first);
  };
  const double limit = budget.collusion_after.value_or(privacy::Collusion{}).budget;
  return {fmt::format("  {}", privacy::collusion_heading),
          second(budget.collusion_before, budget.before.epsilon),
          second(budget.collusion_after, budget.after.epsilon),
          "",
          "",
          budget_figure(budget.short_collusion_budget.value_or(limit)),
          budget.short_collusion_budget ? "collusion_budget is the limit" : "",
          "",
          second(budget.collusion_at_most, budget.at_most)};
}

ordered_json planned_epsilon_json(const privacy::SpentEpsilon& spent,
                                  const std::optional<privacy::Collusion>& collusion) {
  ordered_json out{{"epsilon", spent.epsilon},
                   {"epsilon_rdp", spent.rdp.epsilon},
                   {"epsilon_pld", or_null(spent.pld)}};
  federation::write_collusion(out, collusion);
  return out;
}

}  // namespace

std::string planned_budgets_text(const RunPlan& plan) {
  TextTable table{{{"hospital"},
                   {"epsilon now spent", Align::right},
                   {"at the end", Align::right},
                   {"RDP", Align::right},
                   {"PLD", Align::right},
                   {"budget", Align::right},
                   {"rounds that it allows"},
                   {"total delta", Align::right},
                   {"at most", Align::right}}};
  std::string remark;
  double highest = 0;
  for (const auto& hospital : plan.hospitals) {
    const BudgetForecast& budget = hospital.budget;
    table.add_row({privacy::spending_subject(hospital.name, budget.cohorts),
                   budget_figure(budget.before.epsilon), budget_figure(budget.after.epsilon),
                   budget_figure(budget.after.rdp.epsilon),
                   budget.after.pld ? budget_figure(*budget.after.pld) : std::string{"-"},
                   budget_figure(budget.budget), rounds_text(budget, plan.config.training_rounds()),
                   privacy::delta_text(budget.delta_total), budget_figure(budget.at_most)});
    if (budget.collusion_at_most || budget.short_collusion_budget)
      table.add_row(planned_collusion_row(budget));
    if (!budget.collusion_at_most || budget.collusion_at_most->epsilon <= highest) continue;
    highest = budget.collusion_at_most->epsilon;
    remark = wrap_text(fmt::format("{} will have at most {}{}", hospital.name,
                                   privacy::spent_text({budget.at_most}),
                                   privacy::collusion_condition(budget.collusion_at_most)));
  }
  return table.str() + remark;
}

ordered_json planned_budget_json(const BudgetForecast& budget) {
  ordered_json out{{"now", planned_epsilon_json(budget.before, budget.collusion_before)},
                   {"end", planned_epsilon_json(budget.after, budget.collusion_after)},
                   {"at_most", budget.at_most},
                   {"delta", budget.delta},
                   {"delta_total", budget.delta_total},
                   {"budget", budget.budget},
                   {"rounds_allowed", budget.rounds},
                   {"last_round", budget.last_round},
                   {"steps", budget.steps},
                   {"relation", budget.is_replace_one ? "replace_one" : "add_remove"}};
  if (budget.collusion_at_most) out["collusion_at_most"] = budget.collusion_at_most->epsilon;
  if (budget.short_collusion_budget) out["short_collusion_budget"] = *budget.short_collusion_budget;
  return out;
}

}  // namespace hippocrypt::app
