#pragma once
// What a command finds out about hospitals' privacy accounts before it contacts any party. Nothing
// here creates or charges an account.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "federation/client/data/participants.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

struct AccountCheck {
  std::string hospital;
  bool is_new = false;
  std::vector<std::string> others;  ///< the names of the other accounts in the ledger home
  std::string refusal;              ///< why it may not begin; empty if it may
  bool is_capped = false;           ///< privacy.patients leaves some of its patients out
  std::string patients = {};        ///< notes::describe_patients, which is not private
};

/// What one reading of the notes of config.hospitals[index] has shown.
struct AccountNotes {
  std::size_t index = 0;
  notes::NoteFileReport report;
  Participants participants;
};

/// Does what the other overload does, for notes that were read already.
Result<std::vector<AccountCheck>> inspect_accounts(const FederationConfig& config,
                                                   std::vector<AccountNotes> hospitals);

/// Returns what check_accounts would, but with every overlap in `refusal` instead of an error.
Result<std::vector<AccountCheck>> inspect_accounts(const FederationConfig& config,
                                                   std::span<const std::size_t> hospitals);

/// Checks the accounts of these hospitals of config.hospitals; returns none with ledger = "run". A
/// new account is refused if its notes overlap those of another account in the ledger home, or of
/// another of these hospitals, unless config.privacy.is_first_use is set. Errors: mismatch (that
/// overlap), those of notes_of and HospitalAccount::preview.
Result<std::vector<AccountCheck>> check_accounts(const FederationConfig& config,
                                                 std::span<const std::size_t> hospitals);
/// Does the same for all hospitals of the configuration.
Result<std::vector<AccountCheck>> check_accounts(const FederationConfig& config);

/// Refuses notes that are declared public although a privacy account knows them: by a mark beside
/// them, or by their texts. Errors: mismatch, those of HospitalAccount::standing.
Status check_has_no_account(const FederationConfig& config, const AccountNotes& read);

/// Returns the name of the account that the hospital's notes are marked with, if the run would
/// bypass it with ledger = "run". The name is empty where the mark cannot be read.
std::optional<std::string> bypassed_account(const FederationConfig& config, std::size_t hospital);
/// Returns the same as a sentence with its remedy; empty if no account is bypassed.
std::string bypassed_account_warning(const FederationConfig& config, std::size_t hospital);

}  // namespace hippocrypt::federation
