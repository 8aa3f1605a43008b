#include "cli/commands/before_charging.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <iostream>
#include <string>

#include "app/training/remaining_run.hpp"
#include "app/training/toy_model.hpp"
#include "cli/support/app_names.hpp"
#include "cli/support/line_reader.hpp"
#include "cli/support/terminal_user.hpp"
#include "federation/client/state/account_check.hpp"
#include "federation/common/config_warnings.hpp"

namespace hippocrypt::cli {
namespace {

void say_spending(const IntendedRun& run, Progress& progress, const std::atomic<bool>& stop) {
  if (run.config.privacy.ledger == federation::LedgerPlace::run) return;
  for (const std::size_t hospital : run.hospitals) {
    if (stop) return;
    progress.show({"forecasting the privacy budget"});
    const auto forecast = forecast_rest(run.config, hospital, run.resumed);
    progress.hide();
    if (!forecast) continue;  // The run meets the same error, and reports it.
    const std::string& name = run.config.hospitals[hospital].name;
    progress.note(federation::spending_sentence(name, *forecast));
    if (forecast->covers_run()) continue;
    progress.note(fmt::format("warning: the budget of {} covers {} of this run's {} rounds", name,
                              forecast->rounds, forecast->rounds_wanted));
  }
}

bool is_answered_yes(const std::atomic<bool>& stop) {
  std::cerr << "Spend the budget on the toy model? Type yes to train, anything else to stop.\n> "
            << std::flush;
  const auto line = LineReader{STDIN_FILENO, stop}.next();
  if (!line) std::cerr << '\n';
  const std::string answer = CLI::detail::to_lower(CLI::detail::trim_copy(line.value_or("")));
  return answer == "yes" || answer == "y";
}

}  // namespace

void add_charging_flags(CLI::App& command, ChargingFlags& flags) {
  command.add_flag("--first-use", flags.first_use,
                   "State that these patients were never trained on: begins a new privacy account "
                   "even if the notes overlap those of another account");
  command.add_flag("--yes", flags.yes,
                   "Do not ask before a real privacy budget is spent on a shipped toy model");
}

Status check_overlap(const IntendedRun& run, Progress& progress) {
  federation::FederationConfig strict = run.config;
  strict.privacy.is_first_use = false;
  const auto accounts = federation::inspect_accounts(strict, run.hospitals);
  if (!accounts) return {};
  for (const federation::AccountCheck& account : *accounts) {
    if (account.refusal.empty()) continue;
    if (!run.config.privacy.is_first_use) return Error{Errc::mismatch, account.refusal};
    progress.note("warning: --first-use overrides this refusal: " + account.refusal);
  }
  return {};
}

Status announce_run(const IntendedRun& run, bool is_confirmed, Progress& progress,
                    const std::atomic<bool>& stop) {
  for (const auto& text : federation::config_warnings(run.config))
    progress.note("warning: " + text);
  say_spending(run, progress, stop);
  std::string toy_model;
  for (const std::size_t hospital : run.hospitals) {
    if (toy_model.empty()) toy_model = toy_model_warning(run.config, hospital);
  }
  if (toy_model.empty()) return {};
  progress.note("warning: " + toy_model);
  if (is_confirmed || run.resumed || !has_terminal_user() || is_answered_yes(stop)) return {};
  return Error{Errc::cancelled, "stopped before the run began; nothing was charged"};
}

}  // namespace hippocrypt::cli
