#include "federation/client/state/account_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "federation/client/data/dealt_notes.hpp"
#include "federation/client/data/participants.hpp"
#include "federation/client/state/own_account.hpp"

namespace hippocrypt::federation {
namespace {

struct InspectedAccount {
  std::string hospital;
  privacy::NoteTags tags;
  privacy::AccountStanding standing;
  bool is_capped = false;
};

Result<InspectedAccount> inspect_account(const FederationConfig& config, std::size_t index) {
  HIPPOCRYPT_TRY(auto place, account_place(config, index));
  HIPPOCRYPT_TRY(auto notes, notes_of(config, index));
  HIPPOCRYPT_TRY_VOID(privacy::HospitalAccount::preview(place));
  HIPPOCRYPT_TRY(auto chosen, choose_participants(config, index, notes));
  place.identity = std::move(chosen.identity);
  HIPPOCRYPT_TRY(auto standing, privacy::HospitalAccount::standing(place));
  return InspectedAccount{place.hospital, std::move(place.identity.tags), std::move(standing),
                          chosen.beyond_cap > 0};
}

/// Returns the accounts of the home and the other hospitals of the run that have some of its notes.
std::vector<std::string> overlapping_accounts(const InspectedAccount& own,
                                              const std::vector<InspectedAccount>& all) {
  std::vector<std::string> names = own.standing.overlapping;
  for (const InspectedAccount& other : all) {
    if (&other == &own || std::ranges::find(names, other.hospital) != names.end()) continue;
    if (privacy::common_notes(own.tags, other.tags) > 0) names.push_back(other.hospital);
  }
  return names;
}

}  // namespace

Result<std::vector<AccountCheck>> inspect_accounts(const FederationConfig& config,
                                                   std::span<const std::size_t> hospitals) {
  std::vector<AccountCheck> checks;
  if (config.privacy.ledger == LedgerPlace::run) return checks;
  std::vector<InspectedAccount> all;
  for (const std::size_t index : hospitals) {
    HIPPOCRYPT_TRY(auto account, inspect_account(config, index));
    all.push_back(std::move(account));
  }
  for (const InspectedAccount& own : all) {
    checks.push_back({own.hospital, own.standing.is_new, own.standing.others, {}, own.is_capped});
    if (!own.standing.is_new || config.privacy.is_first_use) continue;
    const auto names = overlapping_accounts(own, all);
    if (!names.empty())
      checks.back().refusal = privacy::overlap_refusal(own.hospital, names).detail;
  }
  return checks;
}

Result<std::vector<AccountCheck>> check_accounts(const FederationConfig& config,
                                                 std::span<const std::size_t> hospitals) {
  HIPPOCRYPT_TRY(auto checks, inspect_accounts(config, hospitals));
  for (const AccountCheck& check : checks) {
    if (!check.refusal.empty()) return Error{Errc::mismatch, check.refusal};
  }
  return checks;
}

Result<std::vector<AccountCheck>> check_accounts(const FederationConfig& config) {
  std::vector<std::size_t> all(config.hospitals.size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  return check_accounts(config, all);
}

std::optional<std::string> bypassed_account(const FederationConfig& config, std::size_t hospital) {
  if (config.privacy.ledger != LedgerPlace::run) return std::nullopt;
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
      "charged to it, so neither epsilon counts all that these patients have spent; set "
      "privacy.ledger = \"dataset\"",
      config.hospitals[hospital].name,
      account->empty() ? "a privacy account" : "the privacy account '" + *account + "'");
}

}  // namespace hippocrypt::federation
