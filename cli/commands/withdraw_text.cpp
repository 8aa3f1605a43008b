#include "cli/commands/withdraw_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "app/common/text_wrap.hpp"
#include "base/text_table.hpp"
#include "federation/common/collusion_fields.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::cli {
namespace {

std::string account_use_text(const app::AccountUse& use, bool states_epsilon) {
  std::string text;
  if (!use.cohorts.empty())
    text = fmt::format(" They are in the cohort {} of {}.", word_list(use.cohorts, "and"),
                       use.hospital);
  if (use.runs.empty()) return text + " No charged run of " + use.hospital + " has used this ID.";
  if (use.are_ids_in_doubt) text += " They may be in other cohorts under other IDs.";
  text += fmt::format(" These runs may have used them: {}.", fmt::join(use.runs, ", "));
  if (!states_epsilon) return text;
  const privacy::Guarantee& spent = use.spent;
  return text + ' ' +
         privacy::withdrawal_sentences(spent.epsilon, spent.delta_total, spent.collusion,
                                       to_string(spent.unit));
}

std::string patient_use_text(std::size_t number, const app::PatientUse& use, bool states_epsilon) {
  std::string text = fmt::format(
      "Patient {} {}{}.", number, use.had_withdrawn ? "has withdrawn before, and " : "",
      use.is_on_record() ? "is on record"
                         : "is not on record; check that the ID is written as in the notes");
  for (const app::AccountUse& account : use.accounts)
    text += account_use_text(account, states_epsilon);
  if (!use.other_hospitals.empty()) {
    text += fmt::format(
        " The same ID is on record at {}, which this withdrawal does not concern; if that is the "
        "same patient, also run this command with that name as --hospital.",
        fmt::join(use.other_hospitals, " and "));
  }
  return app::wrap_text(text);
}

std::vector<std::string> names_of_runs(const app::WithdrawalScope& scope,
                                       const std::function<bool(const app::KnownRun&)>& holds) {
  std::vector<std::string> names;
  for (const app::KnownRun& run : scope.runs) {
    if (holds(run) && scope.concerns(run) && std::ranges::count(names, run.about.run) == 0)
      names.push_back(run.about.run);
  }
  return names;
}

/// Returns nothing without any names.
std::string list_sentence(const char* what, const std::vector<std::string>& names) {
  return names.empty() ? "" : app::wrap_text(fmt::format("{}: {}.", what, fmt::join(names, ", ")));
}

std::vector<std::string> path_texts(const std::vector<std::filesystem::path>& paths) {
  return {paths.begin(), paths.end()};
}

std::string counted(std::size_t count, const char* noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string recorded_text(const app::WithdrawalOutcome& outcome) {
  const app::Withdrawal& request = outcome.scope.request;
  std::string text;
  if (!outcome.places.accounts.empty()) {
    text = fmt::format("The ledger of {} records the withdrawal, with keyed hashes and no ID. ",
                       word_list(outcome.places.accounts, "and"));
  }
  if (outcome.places.is_without_account) {
    text += fmt::format(
        "{} has no privacy account, so the withdrawal is recorded, with keyed hashes and no ID, "
        "for all runs without an account and for every account that does not know the ID yet. ",
        request.hospital);
  }
  return app::wrap_text(fmt::format(
      "{}Runs with the ledger home {} leave out notes under these IDs. They cannot recognise a "
      "patient under another ID, so withdraw every ID that a patient has had.",
      text, request.home.string()));
}

nlohmann::ordered_json account_use_json(const app::AccountUse& use) {
  nlohmann::ordered_json json{
      {"cohort", use.cohorts.empty() ? nullptr : nlohmann::ordered_json(use.cohorts.front())},
      {"runs", use.runs},
      {"epsilon", use.spent.epsilon},
      {"delta_total", use.spent.delta_total}};
  federation::write_collusion(json, use.spent.collusion);
  return json;
}

nlohmann::ordered_json patient_use_json(const app::PatientUse& use) {
  auto json = account_use_json(use.accounts.empty() ? app::AccountUse{} : use.accounts.front());
  json["had_withdrawn"] = use.had_withdrawn;
  json["on_record"] = use.is_on_record();
  json["read_by"] = use.read_by;
  json["other_hospitals"] = use.other_hospitals;
  json["accounts"] = nlohmann::ordered_json::object();
  for (const app::AccountUse& account : use.accounts)
    json["accounts"][account.hospital] = account_use_json(account);
  return json;
}

std::string uses_text(const app::WithdrawalScope& scope, const app::PatientUses& uses,
                      bool states_epsilon) {
  std::string text;
  if (scope.names.size() > 1) {
    text = list_sentence("These names are taken for one hospital, with the same patient IDs",
                         {scope.names.begin(), scope.names.end()});
  }
  for (std::size_t i = 0; i < uses.patients.size(); ++i)
    text += patient_use_text(i + 1, uses.patients[i], states_epsilon);
  const auto is_stopped = [](const app::KnownRun& run) {
    return run.is_unfinished && !run.is_running;
  };
  return text +
         list_sentence(
             "These models were trained without noise, so they may hold anything about a "
             "patient; delete them and train them again",
             uses.runs_without_noise) +
         list_sentence(
             "These runs are under way; they leave these patients out from their next step on",
             names_of_runs(scope, &app::KnownRun::is_running)) +
         list_sentence(
             "These runs have not finished; when they resume, they continue without these "
             "patients",
             names_of_runs(scope, is_stopped));
}

}  // namespace

std::string preview_text(const app::WithdrawalScope& scope, const app::PatientUses& uses) {
  return uses_text(scope, uses, /*states_epsilon=*/false);
}

std::string outcome_text(const app::WithdrawalOutcome& outcome) {
  const app::Erasure& erased = outcome.erased;
  std::string text =
      uses_text(outcome.scope, outcome.uses, /*states_epsilon=*/true) + recorded_text(outcome);
  for (const auto& file : erased.files) text += "deleted " + file.string() + '\n';
  for (const auto& file : erased.copies) text += "removed their rows from " + file.string() + '\n';
  text += fmt::format("Searched {} and {}, and erased {} from review queues.\n",
                      counted(erased.run_folders, "run folder"), counted(erased.queues, "queue"),
                      counted(erased.review_cases, "case"));
  text += list_sentence(
      "These runs were not found, so nothing was erased from them; unless they "
      "were deleted, run this command again with --runs",
      outcome.uses.runs_not_found);
  text += list_sentence(
      "These review queues were not found; unless they were deleted, run this "
      "command again with --review",
      path_texts(erased.queues_not_found));
  text += list_sentence(
      "These review queues have cases without patient IDs, which were not erased; search them in "
      "the console, or delete them",
      path_texts(erased.queues_without_ids));
  text += list_sentence(
      "No patient IDs were found in these uploads; delete those that hold notes of these patients "
      "in the console",
      path_texts(erased.uploads_without_ids));
  text += list_sentence(
      "These folders have files that are your own or were uploaded to release 0.6.0 or earlier, "
      "and were not changed; delete those that hold notes of these patients",
      path_texts(erased.unmarked_uploads));
  for (const Error& failure : erased.failures)
    text += app::wrap_text("Not done: " + failure.detail + '.');
  return text + app::wrap_text(
                    "Your own files are unchanged: remove the patients from exports, from tables "
                    "and reports that you had written or downloaded, from copies of run folders, "
                    "and from backups.");
}

nlohmann::ordered_json outcome_json(const app::WithdrawalOutcome& outcome) {
  const auto& [scope, uses, places, erased] = outcome;
  auto patients = nlohmann::ordered_json::array();
  for (const app::PatientUse& use : uses.patients) patients.push_back(patient_use_json(use));
  std::vector<std::string> failures;
  failures.reserve(erased.failures.size());
  for (const Error& failure : erased.failures) failures.push_back(failure.detail);
  return {{"hospital", scope.request.hospital},
          {"patients", std::move(patients)},
          {"runs_without_noise", uses.runs_without_noise},
          {"running", names_of_runs(scope, &app::KnownRun::is_running)},
          {"unfinished", names_of_runs(scope, &app::KnownRun::is_unfinished)},
          {"deleted", path_texts(erased.files)},
          {"copies", path_texts(erased.copies)},
          {"review_cases", erased.review_cases},
          {"accounts", places.accounts},
          {"without_account", places.is_without_account},
          {"runs_not_found", uses.runs_not_found},
          {"queues_not_found", path_texts(erased.queues_not_found)},
          {"queues_without_ids", path_texts(erased.queues_without_ids)},
          {"uploads_without_ids", path_texts(erased.uploads_without_ids)},
          {"unmarked_uploads", path_texts(erased.unmarked_uploads)},
          {"failures", failures}};
}

}  // namespace hippocrypt::cli
