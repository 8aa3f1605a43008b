// hippocrypt study create, update, approve and revoke: what the coordinator does.

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

#include "actors/processes/roster_consent.hpp"
#include "app/common/text_wrap.hpp"
#include "app/planning/adapter_kinds.hpp"
#include "app/planning/evaluation_forecast.hpp"
#include "app/planning/learning_advice.hpp"
#include "app/planning/model_advice.hpp"
#include "app/provision/show.hpp"
#include "app/records/runs/run_summary.hpp"
#include "app/settings/suggest.hpp"
#include "app/study/approve.hpp"
#include "app/study/next_run.hpp"
#include "app/study/terms.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "cli/commands/draft_flags.hpp"
#include "cli/study/study_commands.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/notices.hpp"
#include "federation/common/config_warnings.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::cli {
namespace {

struct CoordinatorFlags {
  CoordinatorFolder folder;
  NewStudy study;
  std::string run, hospital, from_adapter;
  std::vector<std::string> requests;
  unsigned days = 400;
  bool yes = false;
};

Status ask_for_parties(NewStudy& study) {
  HIPPOCRYPT_TRY_VOID(
      ask_if_open(study.name, "the study's name", "Name of the study, such as heart"));
  while (study.hospitals.empty()) {
    HIPPOCRYPT_TRY(std::string names,
                   ask({"--hospital",
                        "Names of the hospitals, with commas between them (st-anna, riverside)"}));
    for (const std::string& name : CLI::detail::split(names, ',')) {
      if (!CLI::detail::trim_copy(name).empty())
        study.hospitals.push_back(CLI::detail::trim_copy(name));
    }
  }
  return ask_if_open(study.aggregator, "--aggregator",
                     "Address at which the hospitals reach the aggregator: HOST or HOST:PORT");
}

void print_advice(const std::string& text) {
  record_notice(Notice::info("study_advice", text));
  std::cout << text;
}

void report_roster(const federation::FederationConfig& config) {
  const auto fingerprint = actors::roster_fingerprint(config);
  if (!fingerprint && !config.shares_noise()) return;
  print_advice(fingerprint
                   ? fmt::format("The roster fingerprint is\n  {}\nAll hospitals compare it with "
                                 "each other and with you, for example in one call.\n",
                                 *fingerprint)
                   : "The hospitals consent to shared noise once all are approved and their keys "
                     "are known.\n");
}

void report_total(const Invited& invited) {
  const federation::FederationConfig& config = invited.config;
  std::string text =
      asked_and_planned(config.evaluation.only ? 0 : config.privacy.epsilon,
                        config.evaluation.counting.comes_first, invited.model_statement());
  if (!invited.start.name.empty()) {
    text =
        fmt::format("The terms name the adapter of {} as the start. {}", invited.start.name, text);
  }
  print_advice(wrap_text(without_controls(text)));
}

void report_outlook(const LearningAdvice& advice) {
  // The console shows the notices, and its page has no room for the terminal's table.
  record_notice(Notice::info("study_advice", advice.summary));
  if (advice.noise) record_notice(Notice::info("study_advice", advice.noise->prose()));
  std::cout << advice.text << '\n';
}

/// `short_budget` takes the place of the advice, which assumes that all rounds are trained.
void report_invitation(const Invited& invited, const std::optional<Notice>& short_budget = {}) {
  print_notices(federation::setting_warnings(invited.config));
  if (!invited.config.masks_sums()) {
    print_notice(Notice::warning("updates_visible",
                                 "the aggregator sees each hospital's update; secure aggregation "
                                 "needs three hospitals and secagg.enabled = true"));
  }
  if (const auto hidden = app::EvaluationForecast::public_warning(invited.config))
    print_notice(*hidden);
  report_total(invited);
  if (short_budget) {
    print_notice(*short_budget);
  } else if (const auto advice = learning_advice(invited.config)) {
    report_outlook(*advice);
  }
  std::cout << fmt::format("wrote {}\n  fingerprint {}\n", invited.invitation.string(),
                           invited.fingerprint);
  report_roster(invited.config);
}

/// Returns the flag that advice needs unless the study is in the current folder.
std::string coordinator_folder_flag(const CoordinatorFolder& folder) {
  const bool is_here = folder.root.empty() || folder.root == ".";
  return is_here ? "" : " --folder " + shell_word(folder.root.string());
}

std::string aggregator_command(const CoordinatorFolder& folder) {
  return "hippocrypt-aggregator " + shell_word(folder.site_file().string());
}

Status run_study_create(const CoordinatorFlags& flags) {
  for (const auto& taken :
       {flags.folder.authority() / net::authority_key_file, flags.folder.aggregator()}) {
    if (!is_there(taken)) continue;
    return Error{Errc::invalid_config, taken.string() +
                                           " exists already; change that study with `hippocrypt "
                                           "study update`, or choose another place with --folder"};
  }
  NewStudy study = flags.study;
  HIPPOCRYPT_TRY_VOID(ask_for_parties(study));
  HIPPOCRYPT_TRY(const Invited invited,
                 create_study(flags.folder, study, WallTime::clock::now(), terminal_dialogue()));
  if (const std::string advice = model_advice(invited.config); !advice.empty())
    print_advice(advice);
  if (const std::string offer = adapter_kind_offer(invited.config); !offer.empty())
    print_advice(offer);
  report_invitation(invited);
  std::cout << fmt::format(
      "The keys in {}/ admit parties to the study; keep them off the aggregator's machine.\n"
      "next: send the invitation to every party, and tell them its fingerprint\n"
      "      hippocrypt study approve *.request{}\n",
      flags.folder.authority().string(), coordinator_folder_flag(flags.folder));
  return {};
}

Status run_study_update(const CoordinatorFlags& flags) {
  const NewStudy& study = flags.study;
  std::vector<std::string> given = study.all_settings();
  if (!flags.run.empty()) given.push_back("run.name=" + toml_string(flags.run));
  if (!study.epsilon.is_open()) given.push_back("privacy.epsilon=" + study.epsilon.spelling());
  if (!study.cohorts.empty()) given.push_back(list_setting("privacy.cohorts", study.cohorts));
  const LabelAdditions additions{study.task.labels, study.name_tables, study.fields.encoding};
  HIPPOCRYPT_TRY(const auto settings,
                 next_run_settings(flags.folder, std::move(given), additions, print_notice));
  HIPPOCRYPT_TRY(const Invited invited,
                 update_study(flags.folder, {settings, study.hospitals, flags.from_adapter},
                              WallTime::clock::now()));
  print_advice(changes_text(invited.changes));
  report_invitation(invited, short_budget_warning(flags.folder, invited.config));
  const bool continues = !invited.start.name.empty();
  const std::string& start = flags.from_adapter.empty() ? invited.start.name : flags.from_adapter;
  std::cout << fmt::format(
      "next: send the invitation to new parties, or to all if the model has changed\n"
      "      {}{}\n"
      "      ({})\n"
      "      hippocrypt study status{}, and tell the hospitals the fingerprint that it shows\n"
      "      the hospitals then fetch the settings with: hippocrypt study accept\n",
      aggregator_command(flags.folder), continues ? " --from-adapter " + shell_word(start) : "",
      continues ? "this sends that model to all hospitals; leave out the flag to start afresh"
                : "to continue from an earlier run, name it with `study update --from-adapter RUN`",
      coordinator_folder_flag(flags.folder));
  return {};
}

Status run_study_approve(const CoordinatorFlags& flags) {
  HIPPOCRYPT_TRY(const auto coordinator, Coordinator::open(flags.folder));
  HIPPOCRYPT_TRY(const auto requests, coordinator.check(flags.requests, WallTime::clock::now()));
  TextTable table{{{"party"}, {"fingerprint"}, {"request"}}};
  for (const auto& [request, effect] : requests)
    table.add_row({party_text(request.names.identity), request.fingerprint, effect});
  std::cout << table.str() << std::flush;
  const bool are_covered = std::ranges::all_of(
      requests, [&](const CheckedRequest& each) { return coordinator.is_covered_by_roster(each); });
  const char* question = are_covered ? "One roster fingerprint will cover these keys; compare it "
                                       "before you start the aggregator. Approve them?"
                                     : "Has each party told you this fingerprint?";
  if (!flags.yes) HIPPOCRYPT_TRY_VOID(confirm_step(question, "--yes"));
  for (const CheckedRequest& each : requests) {
    HIPPOCRYPT_TRY(const auto answer,
                   coordinator.approve(each.request, flags.days, WallTime::clock::now()));
    std::cout << "wrote " << answer.string() << '\n';
  }
  HIPPOCRYPT_TRY(const auto missing, coordinator.unanswered());
  HIPPOCRYPT_TRY(const auto roster, publish_roster(flags.folder, WallTime::clock::now()));
  const bool is_new_roster = roster && !roster->changes.empty();
  if (roster) {
    std::cout << "wrote " << roster->invitation.string() << ", with the keys of all hospitals\n";
    report_roster(roster->config);
  }
  std::cout << "next: send each party its answer"
            << (is_new_roster ? ", and every hospital the new invitation" : "") << "\n      "
            << (missing.empty() ? aggregator_command(flags.folder) + ", unless it is running"
                                : "the run still needs a request from " + word_list(missing, "and"))
            << '\n';
  return {};
}

Status run_study_revoke(const CoordinatorFlags& flags) {
  HIPPOCRYPT_TRY(const auto coordinator, Coordinator::open(flags.folder));
  HIPPOCRYPT_TRY_VOID(coordinator.revoke(flags.hospital, WallTime::clock::now()));
  std::cout << fmt::format("revoked {}; the aggregator disconnects it and no longer waits for it\n",
                           flags.hospital);
  if (coordinator.has_server()) {
    std::cout << fmt::format("next: copy {} to the blind server, and send that program a SIGHUP\n",
                             (flags.folder.authority() / net::revoked_file).string());
  }
  HIPPOCRYPT_TRY(const auto roster, publish_roster(flags.folder, WallTime::clock::now()));
  if (roster && roster->config.shares_noise()) {
    std::cout << fmt::format(
        "Every sum still needs {} hospitals; with fewer, begin a new run with `hippocrypt study "
        "update`.\n"
        "next: send {} to the other hospitals; once they accept it and restart `join`, they no "
        "longer count on the noise of {}\n",
        roster->config.noise_sharing().contributors, roster->invitation.string(), flags.hospital);
  }
  return {};
}

CoordinatorFlags& set_coordinator_work(CLI::App& command, Status (*work)(const CoordinatorFlags&),
                                       int& exit_code) {
  auto& flags = set_work<CoordinatorFlags>(command, work, exit_code);
  add_study_folder(command, flags.folder.root);
  command.add_option(
      "--authority", flags.folder.moved_authority,
      "Folder of the certificate authority; default: authority in the study's folder");
  return flags;
}

}  // namespace

void add_study_create(CLI::App& study, int& exit_code) {
  CLI::App& command = *study.add_subcommand(
      "create", "Create the authority, the aggregator's folder and the invitation");
  auto& flags = set_coordinator_work(command, run_study_create, exit_code);
  command.add_option("name,--name", flags.study.name, "Name of the study and of its first run");
  command.add_option(
      "--aggregator", flags.study.aggregator,
      "Address at which the hospitals reach the aggregator; the default port is 443");
  command.add_option("--server", flags.study.server, "Address of a blind server to invite");
  add_defaulted(command, "--days", flags.study.days, "Validity of the authority in days")
      ->check(CLI::Range(1U, net::max_life_days));
  add_draft_flags(command, flags.study);
  add_encoding_flag(command, flags.study.fields.encoding);
}

void add_study_update(CLI::App& study, int& exit_code) {
  CLI::App& command = *study.add_subcommand(
      "update", "Change settings or hospitals for a later run, and write a new invitation");
  auto& flags = set_coordinator_work(command, run_study_update, exit_code);
  command.add_option("--run", flags.run, "Name of the next run")->type_name("NAME");
  command.add_option("--from-adapter", flags.from_adapter,
                     "Run or adapter folder that the aggregator may start from, or none; default: "
                     "the last run that trained");
  add_draft_flags(command, flags.study, {"hospitals", "count", "budget", "noise", "cohorts"});
  command.add_option("--epsilon", flags.study.epsilon,
                     "Privacy budget (epsilon) of the next run; default: as before");
  command
      .add_option("--labels", flags.study.task.labels,
                  "Labels to add to the study's, such as site=liver; they become public")
      ->delimiter(',')
      ->type_name("LABEL");
  command
      .add_option("--names", flags.study.name_tables,
                  "Table or terminology with names to add to those of the labels; repeatable")
      ->type_name("FILE");
  add_encoding_flag(command, flags.study.fields.encoding);
  add_repeatable(command, "--set", flags.study.settings,
                 "Setting to change, such as privacy.epsilon=4; repeatable");
}

void add_study_approve(CLI::App& study, int& exit_code) {
  CLI::App& command = *study.add_subcommand(
      "approve", "Show the fingerprints of requests, and write an answer for each");
  auto& flags = set_coordinator_work(command, run_study_approve, exit_code);
  add_required(command, "request", flags.requests, "Requests that the parties have sent");
  add_defaulted(command, "--days", flags.days,
                "Validity of the certificates in days, but at most that of the authority")
      ->check(CLI::Range(1U, net::max_life_days));
  command.add_flag("--yes", flags.yes, "Do not ask whether the fingerprints were compared");
}

void add_study_revoke(CLI::App& study, int& exit_code) {
  CLI::App& command =
      *study.add_subcommand("revoke", "Revoke a hospital's certificates, also during a run");
  auto& flags = set_coordinator_work(command, run_study_revoke, exit_code);
  add_required(command, "hospital", flags.hospital, "Name of the hospital");
}

}  // namespace hippocrypt::cli
