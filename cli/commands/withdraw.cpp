// hippocrypt withdraw: keeps patients out of later runs, and erases what is stored of their notes.

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

#include "app/patients/stored_notes.hpp"
#include "base/file.hpp"
#include "base/plain_name.hpp"
#include "base/text_table.hpp"
#include "base/trim.hpp"
#include "cli/commands/commands.hpp"
#include "cli/study/study_commands.hpp"
#include "cli/support/output.hpp"
#include "common/text_wrap.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "privacy/statement/wording.hpp"
#include "settings/run_lookup.hpp"

namespace hippocrypt::cli {
namespace {

struct WithdrawFlags {
  std::vector<std::string> patients;
  std::string hospital, home;
  std::vector<std::filesystem::path> runs, queues;
  bool yes = false, json = false;
};

Result<std::string> withdrawing_hospital(const std::string& given,
                                         const std::filesystem::path& home,
                                         const std::vector<std::filesystem::path>& places) {
  const std::vector<std::string> names = privacy::account_names(home);
  if (given.empty() && names.size() == 1) return names.front();
  // A hospital that has only internal models has no account.
  if (is_plain_name(given) && (std::ranges::count(names, given) > 0 ||
                               !runs_of_hospital({home, given, {}}, places).empty()))
    return given;
  return Error{
      Errc::invalid_config,
      fmt::format("name the patient's hospital with --hospital, as its runs do; {} has {}",
                  home.string(),
                  names.empty() ? "no account" : "the accounts " + word_list(names, "and"))};
}

/// Patients are numbered, because no message repeats an ID.
std::string use_text(std::size_t number, const PatientUse& use) {
  std::string text = fmt::format(
      "Patient {} {}{}.", number, use.had_withdrawn ? "has withdrawn before, and " : "",
      use.cohort ? "is in the cohort " + *use.cohort
                 : "is not on record; check that the ID is written as the notes are read");
  if (use.runs.empty()) return wrap_text(text + " No charged run has used this ID.");
  const privacy::Guarantee& spent = use.spent;
  return wrap_text(
      fmt::format("{} These runs may have used them: {}. {}", text, fmt::join(use.runs, ", "),
                  privacy::withdrawal_sentences(spent.epsilon, spent.delta_total, spent.collusion,
                                                to_string(spent.unit))));
}

std::vector<std::string> names_of_runs(const std::vector<StoredRun>& runs, bool StoredRun::*holds) {
  std::vector<std::string> names;
  for (const StoredRun& run : runs) {
    if (run.*holds) names.push_back(run.folder.filename().string());
  }
  return names;
}

std::vector<std::string> runs_without_noise(const Withdrawal& withdrawal,
                                            const std::vector<StoredRun>& runs) {
  std::vector<std::string> names = names_of_runs(runs, &StoredRun::lacks_noise);
  const auto known = privacy::known_overlaps(withdrawal.home, withdrawal.hospital);
  for (const auto* list : {&known.internal_runs, &known.public_runs}) {
    for (const std::string& name : *list) {
      if (std::ranges::count(names, name) == 0) names.push_back(name);
    }
  }
  return names;
}

std::string consequences_text(const Withdrawal& withdrawal, const std::vector<StoredRun>& runs) {
  std::string text;
  const auto say = [&text](const std::vector<std::string>& names, const char* what) {
    if (!names.empty()) text += wrap_text(fmt::format("{}: {}.", what, fmt::join(names, ", ")));
  };
  say(runs_without_noise(withdrawal, runs),
      "These models were trained without noise, so they may hold anything about a patient; "
      "delete them and train them again");
  say(names_of_runs(runs, &StoredRun::is_running),
      "These runs are under way and have already read their notes; end them with `hippocrypt stop "
      "RUN`, and run this command again");
  say(names_of_runs(runs, &StoredRun::is_unfinished),
      "These runs have not finished, and cannot resume if they began with such a patient");
  return text;
}

std::string erasure_text(const Erasure& erased, const std::vector<StoredRun>& runs) {
  std::string text = "No later run uses these patients; only a keyed hash of each ID says so.\n";
  for (const auto& file : erased.files) text += "deleted " + file.string() + '\n';
  text += fmt::format("Searched {} run folder{}, and erased {} case{} from review queues.\n",
                      runs.size(), runs.size() == 1 ? "" : "s", erased.review_cases,
                      erased.review_cases == 1 ? "" : "s");
  return text + wrap_text(
                    "Your own files are unchanged: remove the patients from exports, from files "
                    "uploaded to the console, from tables that you had written, and from backups. "
                    "--runs and --review name run folders and queues in other places.");
}

nlohmann::ordered_json withdrawal_json(const Withdrawal& withdrawal,
                                       const std::vector<PatientUse>& uses,
                                       const std::vector<StoredRun>& runs, const Erasure& erased) {
  auto patients = nlohmann::ordered_json::array();
  for (const PatientUse& use : uses) {
    patients.push_back({{"cohort", use.cohort ? nlohmann::ordered_json(*use.cohort) : nullptr},
                        {"had_withdrawn", use.had_withdrawn},
                        {"runs", use.runs},
                        {"epsilon", use.spent.epsilon},
                        {"delta_total", use.spent.delta_total}});
    federation::write_collusion(patients.back(), use.spent.collusion);
  }
  std::vector<std::string> files;
  files.reserve(erased.files.size());
  for (const auto& file : erased.files) files.push_back(file.string());
  return {{"hospital", withdrawal.hospital},
          {"patients", std::move(patients)},
          {"runs_without_noise", runs_without_noise(withdrawal, runs)},
          {"running", names_of_runs(runs, &StoredRun::is_running)},
          {"unfinished", names_of_runs(runs, &StoredRun::is_unfinished)},
          {"deleted", files},
          {"review_cases", erased.review_cases}};
}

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

Status withdraw(const WithdrawFlags& flags) {
  HIPPOCRYPT_TRY_VOID(check_withdraw_flags(flags));
  std::vector<std::filesystem::path> places = run_places();
  places.insert(places.end(), flags.runs.begin(), flags.runs.end());
  Withdrawal withdrawal{{}, {}, flags.patients};
  HIPPOCRYPT_TRY(withdrawal.home, federation::ledger_home(flags.home));
  HIPPOCRYPT_TRY(withdrawal.hospital,
                 withdrawing_hospital(flags.hospital, withdrawal.home, places));
  HIPPOCRYPT_TRY(const auto uses, find_uses(withdrawal));
  const std::vector<StoredRun> runs = runs_of_hospital(withdrawal, places);
  if (!flags.json) {
    for (std::size_t i = 0; i < uses.size(); ++i) std::cout << use_text(i + 1, uses[i]);
    std::cout << consequences_text(withdrawal, runs) << std::flush;
  }
  if (!flags.yes) {
    HIPPOCRYPT_TRY_VOID(confirm_step(
        fmt::format("Withdraw from {} for good, and erase what is stored?", withdrawal.hospital),
        "--yes"));
  }
  HIPPOCRYPT_TRY_VOID(record_withdrawal(withdrawal));
  HIPPOCRYPT_TRY(const Erasure erased, erase_stored_notes(withdrawal, runs, flags.queues));
  print_either(flags.json, withdrawal_json(withdrawal, uses, runs, erased),
               erasure_text(erased, runs));
  return {};
}

}  // namespace

void add_withdraw(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "withdraw", "Keep a patient out of later runs, and erase what is stored of their notes");
  auto& flags = set_work<WithdrawFlags>(command, withdraw, exit_code);
  add_required(command, "patient", flags.patients, "IDs of the patients, as in the notes")
      ->type_name("ID");
  command.add_option("--hospital", flags.hospital,
                     "Name of the hospital and its privacy account; default: the only account");
  command.add_option("--home", flags.home,
                     "Folder of the privacy accounts; default: $HIPPOCRYPT_HOME, or hippocrypt in "
                     "the user's data folder");
  add_repeatable(command, "--runs", flags.runs,
                 "Folder of runs to search besides those of the current folder; repeatable")
      ->type_name("DIR");
  add_repeatable(command, "--review", flags.queues,
                 "Review queue outside the run folders to erase the patients from; repeatable")
      ->type_name("FILE");
  command.add_flag("--yes", flags.yes, "Withdraw without asking");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "It first lists the runs that may have used the patient. Published models do not change.\n"
      "Example:\n  hippocrypt withdraw 0004711 --hospital st-anna");
}

}  // namespace hippocrypt::cli
