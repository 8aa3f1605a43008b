#include "federation/client/state/account_check.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "federation/client/data/note_tagging.hpp"
#include "federation/client/data/other_readings.hpp"
#include "federation/client/state/own_account.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/account_list.hpp"

namespace hippocrypt::federation {
namespace {

struct InspectedAccount {
  std::string hospital;
  std::vector<privacy::NoteTags> tags;  // for each reading
  privacy::AccountStanding standing;
  std::string patients;
  PatientCheck check;
  bool are_ids_in_doubt = false;
};

Result<InspectedAccount> inspect_account(const FederationConfig& config,
                                         const HospitalNotes& read) {
  HIPPOCRYPT_TRY(auto place, account_place(config, read.index));
  HIPPOCRYPT_TRY_VOID(privacy::HospitalAccount::preview(place));
  place.identity = read.participants.identity;
  HIPPOCRYPT_TRY(auto standing, privacy::HospitalAccount::standing(place));
  InspectedAccount account{
      place.hospital,          {},
      std::move(standing),     notes::describe_patients(read.file.report),
      read.participants.check, read.participants.identity.patients.are_ids_in_doubt};
  account.tags.push_back(std::move(place.identity.tags));
  const bool has_others = !account.standing.others.empty() || config.hospitals.size() > 1;
  if (!account.standing.is_new || !has_others) return account;
  for (privacy::NotesIdentity& other : other_readings(config, read)) {
    place.identity = std::move(other);
    HIPPOCRYPT_TRY(const auto second, privacy::HospitalAccount::standing(place));
    if (account.standing.overlapping.empty()) account.standing.overlapping = second.overlapping;
    account.tags.push_back(std::move(place.identity.tags));
  }
  return account;
}

/// Returns the accounts of the home and the other hospitals of the run that have some of its notes.
std::vector<std::string> overlapping_accounts(const InspectedAccount& own,
                                              const std::vector<InspectedAccount>& all) {
  std::vector<std::string> names = own.standing.overlapping;
  for (const InspectedAccount& other : all) {
    if (&other == &own || std::ranges::find(names, other.hospital) != names.end()) continue;
    const auto overlaps = [&other](const privacy::NoteTags& tags) {
      return privacy::common_notes(tags, other.tags.front()) > 0;
    };
    if (std::ranges::any_of(own.tags, overlaps)) names.push_back(other.hospital);
  }
  return names;
}

Notice same_ids_warning(const InspectedAccount& own) {
  return Notice::warning(
      "same_patient_ids",
      fmt::format("most patient IDs of the new account '{}' are also those of {}; if these are the "
                  "same patients, their epsilons add up unseen, so use the existing account, and "
                  "name a cohort for its new patients",
                  own.hospital, privacy::listed_accounts(own.standing.with_same_ids)));
}

}  // namespace

Result<std::vector<AccountCheck>> inspect_accounts(RunNotes& run_notes,
                                                   std::span<const std::size_t> hospitals) {
  const FederationConfig& config = run_notes.config();
  std::vector<AccountCheck> checks;
  if (config.privacy.ledger == LedgerPlace::run) return checks;
  std::vector<InspectedAccount> all;
  for (const std::size_t index : hospitals) {
    HIPPOCRYPT_TRY(const HospitalNotes* read, run_notes.of(index));
    HIPPOCRYPT_TRY(all.emplace_back(), inspect_account(config, *read));
  }
  for (const InspectedAccount& own : all) {
    checks.push_back(
        {own.hospital, own.standing.is_new, own.standing.others, {}, {}, own.patients});
    checks.back().are_ids_in_doubt = own.are_ids_in_doubt;
    checks.back().of_patients = own.check.warnings;
    if (!config.privacy.allows_overlap) checks.back().refusal = own.check.changed_ids;
    if (!own.standing.is_new) continue;
    const auto names = overlapping_accounts(own, all);
    checks.back().overlapping = names;
    if (names.empty() && !own.standing.with_same_ids.empty())
      checks.back().same_ids = same_ids_warning(own);
    if (!names.empty())
      checks.back().overlap = privacy::overlap_refusal(own.hospital, names).detail;
    if (!config.privacy.allows_overlap && !names.empty())
      checks.back().refusal = checks.back().overlap;
  }
  return checks;
}

Result<std::vector<AccountCheck>> inspect_accounts(RunNotes& run_notes) {
  if (run_notes.config().privacy.ledger == LedgerPlace::run) return std::vector<AccountCheck>{};
  const auto all = run_notes.config().all_hospitals();
  for (const std::size_t index : all) HIPPOCRYPT_TRY_VOID(run_notes.take(index));
  return inspect_accounts(run_notes, all);
}

Result<std::vector<AccountCheck>> check_accounts(const FederationConfig& config) {
  RunNotes run_notes{config};
  HIPPOCRYPT_TRY(auto checks, inspect_accounts(run_notes));
  for (const AccountCheck& check : checks) {
    if (!check.refusal.empty())
      return Error{Errc::mismatch, check.refusal, ErrorReason::notes_overlap};
  }
  return checks;
}

privacy::PatientSplit charged_split(const FederationConfig& config, const HospitalNotes& read) {
  const auto& split = read.participants.identity.split;
  const auto place = account_place(config, read.index);
  if (split && place && privacy::HospitalAccount::would_move_split(*place, *split))
    return privacy::PatientSplit::of_run;
  return patient_split_of(read.file.report);
}

Status check_has_no_account(const FederationConfig& config, const HospitalNotes& read) {
  HIPPOCRYPT_TRY(auto place, account_place(config, read.index));
  place.hospital.clear();  // Every account counts as another one, whatever its name.
  std::vector<privacy::NotesIdentity> readings = other_readings(config, read);
  readings.push_back(read.participants.identity);
  std::string known;
  if (privacy::HospitalAccount::is_known(place) || bypassed_account(config, read.index)) {
    known = "carry the mark of a privacy account";
  }
  for (privacy::NotesIdentity& identity : readings) {
    place.identity = std::move(identity);
    HIPPOCRYPT_TRY(const auto standing, privacy::HospitalAccount::standing(place));
    if (standing.overlapping.empty()) continue;
    known =
        "overlap those of the privacy account " + privacy::listed_accounts(standing.overlapping);
  }
  if (known.empty()) return {};
  return Error{Errc::mismatch,
               fmt::format("the notes in {} {}, so they are not public; train on them without "
                           "--public, or choose public or synthetic notes",
                           config.hospitals[read.index].notes_name(), known)};
}

Result<std::optional<privacy::NotesMarker>> account_of_notes(std::span<const notes::Note> notes) {
  const auto home = ledger_home({});
  if (!home || privacy::account_names(*home).empty()) return std::optional<privacy::NotesMarker>{};
  privacy::AccountPlace place{*home, {}, {}};
  place.identity.tags = tags_of(notes).joined(tags_of(notes, notes::Split::heldout));
  HIPPOCRYPT_TRY(const auto standing, privacy::HospitalAccount::standing(place));
  if (standing.overlapping.empty()) return std::optional<privacy::NotesMarker>{};
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(*home));
  return std::optional{privacy::NotesMarker{registry.id, standing.overlapping.front()}};
}

std::optional<std::string> bypassed_account(const FederationConfig& config, std::size_t hospital) {
  if (config.privacy.ledger != LedgerPlace::run || config.privacy.is_internal) return std::nullopt;
  std::vector<std::filesystem::path> files = config.hospitals[hospital].deal.pool;
  if (files.empty()) files.push_back(config.hospitals[hospital].notes);
  for (const auto& file : files) {
    if (file.empty()) continue;
    const auto marker = privacy::NotesMarker::read(file);
    if (!marker) return std::string{};
    if (marker->has_value()) return (*marker)->hospital;
  }
  return std::nullopt;
}

std::string bypassed_account_warning(const FederationConfig& config, std::size_t hospital) {
  const auto account = bypassed_account(config, hospital);
  if (!account) return {};
  return fmt::format(
      "the notes of {} carry the mark of {}, but with privacy.ledger = \"run\" this run is not "
      "charged to it, so neither epsilon counts all that these patients have spent; {}",
      config.hospitals[hospital].name,
      account->empty() ? "a privacy account" : "the privacy account '" + *account + "'",
      is_private(config.privacy)
          ? "set privacy.ledger = \"dataset\""
          : "for a model that stays in the hospital, use `train --internal`");
}

bool are_practice_notes(const FederationConfig& config) {
  if (config.privacy.ledger != LedgerPlace::run || config.privacy.is_internal) return false;
  RunNotes run_notes{config};
  return std::ranges::all_of(config.all_hospitals(), [&](std::size_t hospital) {
    if (bypassed_account(config, hospital)) return false;
    const auto own = run_notes.take(hospital);
    if (!own || !own->file.report.origins.empty()) return false;
    const auto account = account_of_notes(own->file.notes);
    return account && !*account;
  });
}

}  // namespace hippocrypt::federation
