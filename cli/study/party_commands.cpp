// hippocrypt study accept and renew: what a hospital or a blind server does.

#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <vector>

#include "actors/processes/roster_consent.hpp"
#include "app/common/shipped_files.hpp"
#include "app/common/text_wrap.hpp"
#include "app/provision/show.hpp"
#include "app/provision/site_text.hpp"
#include "app/records/runs/run_summary.hpp"
#include "app/settings/suggest.hpp"
#include "app/study/invite.hpp"
#include "app/study/terms.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "cli/study/study_commands.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"
#include "federation/common/run_name.hpp"

namespace hippocrypt::cli {
namespace {

struct AcceptFlags {
  PartyChoices choices;
  std::vector<std::string> files;
  std::string fingerprint, shared_noise;
  bool yes = false, verbose = false;
};

std::string party_command(const StudyParty& party) {
  const auto site = party.folder / site_file_name(to_string(party.role));
  return (party.role == net::Role::hospital ? "hippocrypt join " : "hippocrypt-server ") +
         shell_word(site.string());
}

/// Returns whether the hospital's settings ask for shared noise, to which it has never consented.
bool awaits_roster(const StudyParty& party) {
  const auto settings = Document::load(party.settings, {});
  const auto site = Document::load(party.folder / site_file_name("hospital"), {});
  return settings && site && asks_for_shared_noise(settings->root()) &&
         site->find("hospital.shared_noise") == nullptr;
}

constexpr const char* first_use_hint =
    "      add --first-use if these patients were never trained on\n";

/// Returns whether the study's runs charge a privacy account, which a practice study's do not.
bool charges_account(const StudyParty& party) {
  const auto settings = Document::load(party.settings, {});
  return !settings ||
         settings->root()["privacy"]["ledger"] != to_string(federation::LedgerPlace::run);
}

Status send_request(const StudyParty& party, const std::string& study = {}) {
  HIPPOCRYPT_TRY(const auto request, write_study_request(party, WallTime::clock::now()));
  const bool is_new = party.role == net::Role::hospital && !is_there(party.certificate);
  // The roster fingerprint will cover this hospital's keys.
  const bool has_roster = is_new && !study.empty() && awaits_roster(party);
  const bool joins = is_new && !awaits_roster(party);
  std::cout << fmt::format(
      "wrote {}\n  fingerprint {}\nnext: send the request to the coordinator{}\n"
      "      hippocrypt {} {}.answer{}, in {}\n{}",
      request.path.string(), request.fingerprint,
      has_roster ? ", who answers with a new invitation"
                 : ", and tell them this fingerprint by phone",
      joins ? "join" : "study accept", party.name, has_roster ? ' ' + study + ".invitation" : "",
      party.folder.empty() ? "this folder" : party.folder.string(),
      joins && charges_account(party) ? first_use_hint : "");
  return {};
}

/// Checks what the flags say about the party and the study that an answer is for.
Status check_answer_flags(const AcceptFlags& flags, const StudyParty& party) {
  const PartyChoices& choices = flags.choices;
  if ((!choices.name.empty() && choices.name != party.name) ||
      (choices.role == "server" && party.role != net::Role::server)) {
    return Error{Errc::invalid_config,
                 "this folder is that of " + party.name + "; give the right one with --folder"};
  }
  if (flags.fingerprint.empty()) return {};
  HIPPOCRYPT_TRY(const auto trusted, net::TrustAnchor::load(party.authority, {}));
  if (actors::fingerprint_digits(flags.fingerprint) ==
      actors::fingerprint_digits(trusted.authority().fingerprint))
    return {};
  return Error{Errc::mismatch,
               "the study of this folder has another fingerprint than the one that you gave; ask "
               "the coordinator"};
}

/// `is_last` is false if an invitation follows, which the other flags are for.
Status accept_answer(const AcceptFlags& flags, const std::string& file, bool is_last) {
  const PartyChoices& choices = flags.choices;
  const std::string given = choices.model + choices.start + flags.shared_noise;
  if (is_last && (!choices.overrides.empty() || !given.empty() || choices.names_notes())) {
    return Error{
        Errc::invalid_config,
        "an answer changes no settings; give --set, --notes with its options, --model, --start and "
        "--shared-noise with the invitation"};
  }
  HIPPOCRYPT_TRY(const auto site, find_site_file(choices.folder));
  HIPPOCRYPT_TRY(const auto party, StudyParty::load(site));
  if (is_last) HIPPOCRYPT_TRY_VOID(check_answer_flags(flags, party));
  const auto now = WallTime::clock::now();
  HIPPOCRYPT_TRY(const auto facts, install_answer(party, file, now));
  std::cout << fmt::format("{} is approved until {}\n", member_text(facts.identity),
                           expiry_text(facts.not_after, now));
  if (!is_last) return {};
  if (awaits_roster(party)) {
    std::cout << "next: hippocrypt study accept " << facts.identity.federation
              << ".invitation, with the new invitation that has all keys\n";
    return {};
  }
  std::cout << "next: " << party_command(party) << ", or send it a SIGHUP if it is running\n";
  const bool has_runs = is_there(party.folder / federation::hospital_runs_folder);
  if (party.role == net::Role::hospital && !has_runs && charges_account(party))
    std::cout << first_use_hint;
  return {};
}

/// Returns what the party has not seen yet, and the checks that need its attention.
std::string brief_review(const Proposal& proposal) {
  std::string text = new_terms_text(proposal);
  const bool is_first = !is_there(proposal.party.settings);
  std::vector<SettingChange> changes = proposal.changes;
  // The roster fingerprint stands for the keys.
  std::erase_if(changes, [&proposal](const SettingChange& one) {
    return one.key.ends_with(".public_key") && one.before.empty() &&
           !proposal.roster_fingerprint.empty();
  });
  if (!is_first && !changes.empty()) text += changes_text(changes);
  for (const Check& check : proposal.checks) {
    if (check.state == CheckState::passed || (!is_first && check.needs_first_use)) continue;
    const char* heading = check.state == CheckState::failed ? "FAILED:" : "Note:";
    text += wrap_entry(heading, 13, check.name + ": " + check.text);
  }
  return text +
         (is_first ? "--verbose shows the terms in full, all settings and all checks.\n" : "");
}

/// A typed answer may name a bundled file, as a flag may.
Status ask_for_choices(const StudyOffer& offer, PartyChoices& choices) {
  if (find_site_file(choices.folder)) return {};
  if (choices.role == "hospital") {
    const std::string invited = word_list(listed_hospitals(offer.settings), "or");
    HIPPOCRYPT_TRY_VOID(ask_if_open(choices.name, "--name",
                                    without_controls("Which hospital is this: " + invited + "?")));
    HIPPOCRYPT_TRY_VOID(
        ask_if_open(choices.notes.path, "--notes",
                    "Notes of this hospital: an exported file, an archive or a folder"));
    choices.notes.path = own_or_shipped(choices.notes.path);
  }
  if (offer.has_global_model_name()) return {};
  HIPPOCRYPT_TRY_VOID(ask_if_open(
      choices.model, "--model",
      without_controls("Folder or file with your copy of the model \"" + offer.model() + '"')));
  choices.model = own_or_shipped(choices.model);
  return {};
}

/// Asks one question at most, and returns the roster fingerprint that the user consents to.
Result<std::string> confirm_proposal(const AcceptFlags& flags, const Proposal& proposal) {
  const bool is_accepted = flags.yes || !flags.fingerprint.empty();
  const std::string acceptance =
      "--fingerprint " + actors::fingerprint_digits(proposal.offer.fingerprint);
  if (proposal.needs_consent && flags.shared_noise.empty()) {
    HIPPOCRYPT_TRY_VOID(
        confirm_step("Has every other hospital itself told you this roster fingerprint, and do you "
                     "accept these terms and rely on their noise?",
                     (is_accepted ? "" : acceptance + " and ") +
                         "--shared-noise FINGERPRINT, giving the roster fingerprint that the other "
                         "hospitals have told you"));
    return proposal.roster_fingerprint;
  }
  if (!is_accepted) {
    HIPPOCRYPT_TRY_VOID(
        confirm_step(proposal.offer.invitation
                         ? "Has the coordinator told you this fingerprint, and do you accept?"
                         : "Do you accept?",
                     acceptance));
  }
  return flags.shared_noise;
}

Status review_and_accept(const AcceptFlags& flags, const StudyOffer& offer) {
  const std::string digits = actors::fingerprint_digits(offer.fingerprint);
  if (!flags.fingerprint.empty() && actors::fingerprint_digits(flags.fingerprint) != digits) {
    return Error{Errc::mismatch,
                 "the fingerprint is not the one that you gave; leave out --fingerprint to see "
                 "what is offered, and ask the coordinator"};
  }
  PartyChoices choices = flags.choices;
  HIPPOCRYPT_TRY_VOID(ask_for_choices(offer, choices));
  HIPPOCRYPT_TRY(const Proposal proposal, Proposal::review(offer, choices));
  std::cout << (flags.verbose
                    ? fmt::format("{}\n{}\n{}", terms_text(proposal),
                                  changes_text(proposal.changes), checks_text(proposal.checks))
                    : brief_review(proposal))
            << fmt::format("\nThe fingerprint of {} is {}.\n",
                           offer.invitation ? "the study" : "these settings", offer.fingerprint);
  if (!proposal.roster_fingerprint.empty())
    std::cout << "The roster fingerprint, which all hospitals compare with each other, is\n  "
              << proposal.roster_fingerprint << '\n';
  std::cout << std::flush;
  HIPPOCRYPT_TRY_VOID(first_failure(proposal.checks));
  HIPPOCRYPT_TRY(const std::string consent, confirm_proposal(flags, proposal));
  HIPPOCRYPT_TRY_VOID(proposal.accept(consent));
  if (offer.invitation && !is_there(proposal.party.certificate))
    return send_request(proposal.party, offer.study);
  std::cout << "accepted\nnext: " << party_command(proposal.party) << '\n';
  if (std::ranges::any_of(proposal.checks, &Check::needs_first_use)) std::cout << first_use_hint;
  return {};
}

Status run_study_accept(const AcceptFlags& flags) {
  const auto& folder = flags.choices.folder;
  // The answer comes first in whichever order they are named, since the roster needs it.
  std::vector<std::string> others;
  for (const std::string& file : flags.files) {
    if (!read_study_file_as<StudyAnswer>(file)) {
      others.push_back(file);
      continue;
    }
    HIPPOCRYPT_TRY_VOID(accept_answer(flags, file, flags.files.size() == 1));
  }
  if (others.size() > 1)
    return Error{Errc::invalid_config, "give one invitation, one answer, or one of each"};
  if (others.empty() && !flags.files.empty()) return {};
  HIPPOCRYPT_TRY(const StudyOffer offer,
                 others.empty() ? StudyOffer::fetch(folder)
                                : StudyOffer::read(others.front(), folder, WallTime::clock::now()));
  return review_and_accept(flags, offer);
}

Status run_study_renew(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const auto site, find_site_file(folder));
  HIPPOCRYPT_TRY(const auto party, StudyParty::load(site));
  return send_request(party);
}

}  // namespace

void add_study_accept(CLI::App& study, int& exit_code) {
  CLI::App& command = *study.add_subcommand(
      "accept", "Review and accept an invitation, an answer, or the aggregator's new settings");
  auto& flags = set_work<AcceptFlags>(command, run_study_accept, exit_code);
  PartyChoices& choices = flags.choices;
  command
      .add_option(
          "file", flags.files,
          "Invitation, answer or both; without any, the aggregator is asked for its settings")
      ->expected(0, 2);
  add_verbose(command, flags.verbose, "Show the terms in full, all settings and all checks");
  add_study_folder(command, choices.folder);
  add_choice(command, "--role", choices.role, "Role of this party", {"hospital", "server"});
  command.add_option("--name", choices.name, "Name of this hospital, as in the invitation");
  command.add_option("--notes", choices.notes.path, "Clinical notes of this hospital");
  command.add_option("--model", choices.model,
                     "This party's copy of the base model; default: by its name in the invitation");
  command
      .add_option("--start", choices.start,
                  "This hospital's copy of the adapter that the run starts from")
      ->type_name("DIR");
  add_repeatable(command, "--set", choices.overrides,
                 "Setting for the site file, such as hospital.budget=4; repeatable");
  command.add_flag(
      "--practice", choices.is_practice,
      "Declare the notes synthetic or public, so that settings without protection are allowed");
  command.add_option("--fingerprint", flags.fingerprint,
                     "Accept without asking, but only with this fingerprint");
  command.add_flag("--yes", flags.yes,
                   "Accept whatever is offered without asking, except shared noise");
  command
      .add_option("--shared-noise", flags.shared_noise,
                  "Consent to shared noise, but only with this roster fingerprint, which the other "
                  "hospitals have told you")
      ->type_name("FINGERPRINT");
  add_note_flags(command, choices.notes.fields);
}

void add_study_renew(CLI::App& study, int& exit_code) {
  CLI::App& command =
      *study.add_subcommand("renew", "Write a request for a new certificate of this party");
  add_study_folder(command, set_work<std::filesystem::path>(command, run_study_renew, exit_code));
}

}  // namespace hippocrypt::cli
