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
#include "privacy/registry/registry_file.hpp"

namespace hippocrypt::federation {

struct AccountCheck {
  std::string hospital;
  bool is_new = false;
  std::vector<std::string> others;  ///< the names of the other accounts in the ledger home
  std::string refusal;              ///< why it may not begin; empty if it may
  std::string overlap;              ///< the refusal, also where --allow-overlap overrides it
  std::string patients = {};        ///< notes::describe_patients, which is not private
  std::vector<std::string> overlapping = {};  ///< the accounts that `overlap` names
  /// It warns if another account has most IDs of a new one, although none of its notes.
  std::optional<Notice> same_ids = {};
  bool are_ids_in_doubt = false;         ///< The run's statement will have that reservation.
  std::vector<Notice> of_patients = {};  ///< the warnings of PatientCheck
};

/// Inspects the accounts of these hospitals; returns none with ledger = "run". A new account is
/// refused if its notes overlap those of another account in the ledger home, or of another of these
/// hospitals, unless privacy.allows_overlap is set. Errors: those of RunNotes::of and
/// HospitalAccount::preview.
Result<std::vector<AccountCheck>> inspect_accounts(RunNotes& run_notes,
                                                   std::span<const std::size_t> hospitals);

/// Does the same for all hospitals where no training follows, with one export in memory at a time.
Result<std::vector<AccountCheck>> inspect_accounts(RunNotes& run_notes);
/// Does the same for a configuration. Errors also: mismatch (a refusal).
Result<std::vector<AccountCheck>> check_accounts(const FederationConfig& config);

/// Returns the split that the run's ledger rows will name: id_hash only if every patient stays on
/// the same side as in the account's earlier runs (privacy/registry/split_record.hpp).
privacy::PatientSplit charged_split(const FederationConfig& config, const HospitalNotes& read);

/// Refuses notes that are declared public although a privacy account knows them: by a mark beside
/// them, or by their texts. Errors: mismatch, those of HospitalAccount::standing.
Status check_has_no_account(const FederationConfig& config, const HospitalNotes& read);

/// Returns an account of the default ledger home that knows some of these notes by their texts.
/// Errors: those of HospitalAccount::standing.
Result<std::optional<privacy::NotesMarker>> account_of_notes(std::span<const notes::Note> notes);

/// Returns the name of the account that the hospital's notes are marked with, if the run would
/// bypass it with ledger = "run". The name is empty where the mark cannot be read.
std::optional<std::string> bypassed_account(const FederationConfig& config, std::size_t hospital);
/// Returns the same as a sentence with its remedy; empty if no account is bypassed.
std::string bypassed_account_warning(const FederationConfig& config, std::size_t hospital);

/// Returns whether nothing says that the run's notes are real: no account is charged, the model is
/// not internal, and the notes carry no mark and are not known to an account. It reads them.
bool are_practice_notes(const FederationConfig& config);

}  // namespace hippocrypt::federation
