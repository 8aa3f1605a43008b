// hippocrypt withdraw: keeps patients out of training, and erases what is stored of their notes.

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

#include "app/settings/run_lookup.hpp"
#include "base/file.hpp"
#include "base/trim.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/withdraw_text.hpp"
#include "cli/study/study_commands.hpp"
#include "cli/support/output.hpp"
#include "federation/common/ledger_place.hpp"

namespace hippocrypt::cli {
namespace {

struct WithdrawFlags {
  std::vector<std::string> patients;
  std::string hospital, home;
  std::vector<std::filesystem::path> runs, queues;
  bool yes = false, json = false;
};

Status check_withdraw_flags(const WithdrawFlags& flags) {
  if (std::ranges::any_of(flags.patients,
                          [](auto& id) { return without_outer_spaces(id).empty(); }))
    return Error{Errc::invalid_config, "a patient's ID is empty; give it as the notes have it"};
  for (const auto* list : {&flags.runs, &flags.queues}) {
    for (const auto& path : *list) {
      if (!is_there(path))
        return Error{Errc::invalid_config, path.string() + " does not exist; check the path"};
    }
  }
  return {};
}

Status confirm_withdrawal(const Withdrawal& request, bool prints_json) {
  HIPPOCRYPT_TRY(const WithdrawalScope scope, find_scope(request));
  HIPPOCRYPT_TRY(const PatientUses uses, find_uses(scope));
  if (!prints_json) std::cout << preview_text(scope, uses) << std::flush;
  return confirm_step(
      fmt::format("Withdraw from {} for good, and erase what is stored?", scope.request.hospital),
      "--yes");
}

Status withdraw(const WithdrawFlags& flags) {
  HIPPOCRYPT_TRY_VOID(check_withdraw_flags(flags));
  Withdrawal request{{}, flags.hospital, flags.patients, run_places()};
  request.places.insert(request.places.end(), flags.runs.begin(), flags.runs.end());
  HIPPOCRYPT_TRY(request.home, federation::ledger_home(flags.home));
  if (!flags.yes) HIPPOCRYPT_TRY_VOID(confirm_withdrawal(request, flags.json));
  HIPPOCRYPT_TRY(const WithdrawalOutcome outcome, withdraw_patients(request, flags.queues));
  print_either(flags.json, outcome_json(outcome), outcome_text(outcome));
  if (outcome.erased.failures.empty()) return {};
  const Error& first = outcome.erased.failures.front();
  return first.with_detail("the withdrawal is recorded, but not everything was erased: " +
                           first.detail);
}

}  // namespace

void add_withdraw(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "withdraw", "Stop training on a patient, and erase what is stored of their notes");
  auto& flags = set_work<WithdrawFlags>(command, withdraw, exit_code);
  add_required(command, "patient", flags.patients, "IDs of the patients, as in the notes")
      ->type_name("ID");
  command.add_option("--hospital", flags.hospital,
                     "Name of the hospital and its privacy account; default: the only account");
  command.add_option("--home", flags.home,
                     "Folder of the privacy accounts; default: $HIPPOCRYPT_HOME, or hippocrypt in "
                     "the user's data folder");
  add_repeatable(command, "--runs", flags.runs,
                 "Folder of runs that were moved, or made by release 0.4.0 or earlier; repeatable")
      ->type_name("DIR");
  add_repeatable(command, "--review", flags.queues,
                 "Further review queue to erase the patients from; repeatable")
      ->type_name("FILE");
  command.add_flag("--yes", flags.yes, "Withdraw without asking");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "It first lists the runs that may have used the patient. Published models do not change.\n"
      "Example:\n  hippocrypt withdraw 0004711 --hospital st-anna");
}

}  // namespace hippocrypt::cli
