#include "app/training/before_charging.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "app/training/remaining_run.hpp"
#include "app/training/toy_model.hpp"
#include "federation/client/data/dealt_notes.hpp"
#include "federation/client/state/account_check.hpp"
#include "federation/common/config_warnings.hpp"

namespace hippocrypt::app {
namespace {

void say_spending(const IntendedRun& run, RunChannel& channel) {
  if (run.config.privacy.ledger == federation::LedgerPlace::run) return;
  for (std::size_t i = 0; i < run.hospitals.size() && !channel.stop(); ++i) {
    channel.monitor().show("forecasting the privacy budget");
    std::optional<bool> is_capped;
    if (!run.is_capped.empty()) is_capped = run.is_capped[i];
    const auto forecast = forecast_rest(run.config, run.hospitals[i], run.resumed, is_capped);
    if (!forecast) continue;  // The run meets the same error, and reports it.
    const std::string& name = run.config.hospitals[run.hospitals[i]].name;
    channel.note(federation::spending_sentence(name, *forecast));
    if (forecast->covers_run()) continue;
    channel.warn(fmt::format("the budget of {} covers {} of this run's {} rounds", name,
                             forecast->rounds, forecast->rounds_wanted));
  }
}

}  // namespace

Status check_overlap(IntendedRun& run, RunChannel& channel) {
  federation::FederationConfig strict = run.config;
  strict.privacy.is_first_use = false;
  const auto accounts = federation::inspect_accounts(strict, run.hospitals);
  if (!accounts) return {};
  for (const federation::AccountCheck& account : *accounts) {
    run.is_capped.push_back(account.is_capped);
    if (account.refusal.empty()) continue;
    if (!run.config.privacy.is_first_use) return Error{Errc::mismatch, account.refusal};
    channel.warn("--first-use overrides this refusal: " + account.refusal);
  }
  return {};
}

Status announce_run(const IntendedRun& run, RunChannel& channel) {
  for (auto& text : federation::config_warnings(run.config)) channel.warn(std::move(text));
  say_spending(run, channel);
  std::string toy_model;
  for (const std::size_t hospital : run.hospitals) {
    if (toy_model.empty()) toy_model = toy_model_warning(run.config, hospital);
  }
  if (!toy_model.empty()) channel.warn(toy_model);
  const bool must_ask = !toy_model.empty() && !run.resumed;
  if (!channel.stop() && (!must_ask || channel.confirm("Spend the budget on the toy model?"))) {
    return {};
  }
  return Error{Errc::cancelled, "stopped before the run began; nothing was charged"};
}

bool is_any_capped(const IntendedRun& run) {
  const std::uint64_t cap = run.config.privacy.patients;
  if (cap == 0 || !run.is_capped.empty()) {
    return std::find(run.is_capped.begin(), run.is_capped.end(), true) != run.is_capped.end();
  }
  const auto dealt = federation::deal_notes(run.config);  // once, not for each hospital of a group
  return dealt && std::any_of(run.hospitals.begin(), run.hospitals.end(), [&](std::size_t i) {
           const auto is_capped = federation::exceeds_patient_cap(run.config, i, (*dealt)[i].get());
           return is_capped && *is_capped;
         });
}

}  // namespace hippocrypt::app
