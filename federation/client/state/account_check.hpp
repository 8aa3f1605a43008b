#pragma once
// What a command finds out about hospitals' privacy accounts before it contacts any party. Nothing
// here creates or charges an account.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "federation/client/data/run_notes.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

struct AccountCheck {
  std::string hospital;
  bool is_new = false;
  std::vector<std::string> others;  ///< the names of the other accounts in the ledger home
  std::string refusal;              ///< why it may not begin; empty if it may
  std::string overlap;              ///< the refusal, also where --allow-overlap overrides it
  std::string patients = {};        ///< notes::describe_patients, which is not private
  std::vector<std::string> overlapping = {};  ///< the accounts that `overlap` names
  bool are_ids_in_doubt = false;              ///< The run's statement will have that reservation.
  std::vector<Notice> of_patients = {};       ///< the warnings of PatientCheck
};

/// Inspects the accounts of these hospitals; returns none with ledger = "run". Unless
/// privacy.allows_overlap is set, one is refused if it may share patients with another account in
/// the ledger home or with another of these hospitals, and that is not on record yet. The evidence
/// is common notes, and for a new account also common IDs or a similar name. Errors: those of
/// RunNotes::of and HospitalAccount::preview.
Result<std::vector<AccountCheck>> inspect_accounts(RunNotes& run_notes,
                                                   std::span<const std::size_t> hospitals);

/// Does the same for all hospitals where no training follows, with one export in memory at a time.
Result<std::vector<AccountCheck>> inspect_accounts(RunNotes& run_notes);
/// Does the same for a configuration. Errors also: mismatch (a refusal, also that of
/// check_has_no_mark).
Result<std::vector<AccountCheck>> check_accounts(const FederationConfig& config);

/// Returns the split that the run's ledger rows will name: id_hash only if every patient stays on
/// the same side as in the account's earlier runs (privacy/registry/split_record.hpp).
privacy::PatientSplit charged_split(const FederationConfig& config, const HospitalNotes& read);

}  // namespace hippocrypt::federation
