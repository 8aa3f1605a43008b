#include "federation/client/state/account_check.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/plain_name.hpp"
#include "federation/client/data/other_readings.hpp"
#include "federation/client/state/known_notes.hpp"
#include "federation/client/state/own_account.hpp"

namespace hippocrypt::federation {
namespace {

struct InspectedAccount {
  std::string hospital;
  std::filesystem::path home;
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
  InspectedAccount account{place.hospital,
                           place.home,
                           {},
                           std::move(standing),
                           notes::describe_patients(read.file.report),
                           read.participants.check,
                           read.participants.identity.patients.are_ids_in_doubt};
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

/// Releases up to 0.6.0 called an account by the ASCII part of its hospital's name.
bool may_be_account_of(const std::string& hospital, const std::string& account) {
  return are_alike(hospital, account) || are_alike(plain_name_of(hospital), account);
}

std::vector<std::string> accounts_of_similar_name(const InspectedAccount& own,
                                                  const std::vector<InspectedAccount>& all) {
  std::vector<std::string> names = own.standing.others;
  std::erase_if(names, [&own](const auto& one) { return !may_be_account_of(own.hospital, one); });
  for (const InspectedAccount& other : all) {
    if (&other != &own && other.standing.is_new && are_alike(own.hospital, other.hospital))
      names.push_back(other.hospital);
  }
  return names;
}

/// Lists the accounts that may have some of a hospital's patients, with the refusal for that.
struct Evidence {
  std::vector<std::string> accounts = {};
  std::string refusal = {};
};

Evidence evidence_against_new(const InspectedAccount& own,
                              const std::vector<InspectedAccount>& all) {
  if (const auto names = overlapping_accounts(own, all); !names.empty())
    return {names, privacy::overlap_refusal(own.hospital, names).detail};
  const bool has_same_ids = !own.standing.with_same_ids.empty();
  const auto names = has_same_ids ? own.standing.with_same_ids : accounts_of_similar_name(own, all);
  if (names.empty()) return {};
  return {names,
          fmt::format("the account '{}' would be new, but {} {}, so the same patients could get a "
                      "second budget; use the name of the existing account, give another hospital "
                      "{}, or have the overlap recorded in both accounts with --allow-overlap",
                      own.hospital,
                      has_same_ids ? "many of its patient IDs are those of"
                                   : "its name may be another spelling of",
                      privacy::listed_accounts(names),
                      has_same_ids ? "IDs with a prefix of its own" : "a clearly different name")};
}

Evidence evidence_against_existing(const InspectedAccount& own,
                                   const std::vector<InspectedAccount>& all) {
  std::vector<std::string> names = overlapping_accounts(own, all);
  if (names.empty()) return {};
  for (const std::string& recorded : privacy::known_overlaps(own.home, own.hospital).accounts)
    std::erase(names, recorded);
  if (names.empty()) return {};
  return {names,
          fmt::format("the notes of '{}' overlap those of {}, so the same patients would get "
                      "a second budget; leave these patients out, or have the overlap "
                      "recorded in both accounts with --allow-overlap",
                      own.hospital, privacy::listed_accounts(names))};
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
    const auto [accounts, overlap] =
        own.standing.is_new ? evidence_against_new(own, all) : evidence_against_existing(own, all);
    const std::string& refusal = overlap.empty() ? own.check.changed_ids : overlap;
    checks.push_back({.hospital = own.hospital,
                      .is_new = own.standing.is_new,
                      .others = own.standing.others,
                      .refusal = config.privacy.allows_overlap ? std::string{} : refusal,
                      .overlap = overlap,
                      .patients = own.patients,
                      .overlapping = accounts,
                      .are_ids_in_doubt = own.are_ids_in_doubt,
                      .of_patients = own.check.warnings});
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
  for (const std::size_t hospital : config.all_hospitals())
    HIPPOCRYPT_TRY_VOID(check_has_no_mark(config, hospital));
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

}  // namespace hippocrypt::federation
