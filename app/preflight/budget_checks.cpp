#include "app/preflight/budget_checks.hpp"

#include <fmt/format.h>

#include "app/common/quantities.hpp"
#include "app/inference/scoring/unit_counts.hpp"
#include "app/planning/remaining_run.hpp"
#include "app/planning/toy_model.hpp"
#include "federation/client/state/account_check.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/hospital_account.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app {
namespace {

Check judge_budget(federation::RunNotes& notes, std::size_t hospital,
                   const std::filesystem::path& folder) {
  const federation::FederationConfig& config = notes.config();
  constexpr const char* name = "privacy budget";
  const auto forecast = forecast_rest(notes, hospital, unfinished_run_of(folder, config.run.name));
  if (!forecast) return failed(name, forecast.error().detail);
  if (forecast->covers_run() && !forecast->covers_evaluations()) {
    const auto text = skipped_evaluations_sentence(config.hospitals[hospital].name, *forecast);
    return config.evaluation.only ? failed(name, text) : warning(name, text);
  }
  if (forecast->covers_run()) {
    if (config.privacy.ledger == federation::LedgerPlace::run)
      return passed(name, "covers the run");
    return passed(name, federation::spending_sentence(config.hospitals[hospital].name, *forecast));
  }
  const auto& limit = forecast->short_collusion_budget;
  const char* key = limit ? "collusion_budget" : "budget";
  const std::string spent = fmt::format(
      "{} has {} with a {} of {}",
      forecast->cohorts.empty()
          ? "the account"
          : privacy::spending_subject(config.hospitals[hospital].name, forecast->cohorts),
      privacy::spent_text({forecast->before.epsilon, forecast->collusion_before}), key,
      budget_text(limit.value_or(forecast->budget)));
  const std::string remedy =
      fmt::format("agree on fewer steps or more noise, or have a larger hospital.{} approved", key);
  if (!forecast->covers_first_round()) {
    return failed(name,
                  fmt::format("{}, and the rest covers no round of this run; {}", spent, remedy));
  }
  return warning(name,
                 fmt::format("{}, and the rest covers only {} of {} rounds, so the run begins "
                             "only if enough other hospitals can pay for all; {}",
                             spent, forecast->rounds, forecast->rounds_wanted, remedy));
}

}  // namespace

std::vector<Check> check_spending(federation::RunNotes& notes, std::size_t hospital,
                                  const std::filesystem::path& folder) {
  const federation::FederationConfig& config = notes.config();
  std::vector<Check> checks{judge_budget(notes, hospital, folder)};
  const auto home = federation::ledger_home(config.privacy.ledger_home);
  if (home && config.privacy.ledger == federation::LedgerPlace::dataset) {
    if (const auto doubt = privacy::HospitalAccount::home_warning(*home))
      checks.push_back(warning("ledger home", doubt->text));
  }
  const auto accounts = federation::inspect_accounts(notes, {&hospital, 1});
  if (accounts && !accounts->empty() && !accounts->front().refusal.empty()) {
    const bool is_overlap = !accounts->front().overlap.empty();
    checks.push_back(
        warning(is_overlap ? "other accounts" : "patient IDs", accounts->front().refusal));
  }
  if (config.evaluation.is_enabled()) {
    const Status can_score = check_can_score(config);
    if (!can_score) checks.push_back(warning("evaluation", can_score.error().detail));
  }
  const std::string toy_model = toy_model_warning(config, hospital);
  if (!toy_model.empty()) checks.push_back(warning("toy model", toy_model));
  return checks;
}

}  // namespace hippocrypt::app
