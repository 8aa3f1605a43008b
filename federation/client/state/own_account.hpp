#pragma once
// The privacy account of a hospital that is in the user's ledger home (privacy.ledger = "dataset"),
// and what a real federation's hospital does about it when it joins.

#include <filesystem>
#include <optional>
#include <string>

#include "base/bytes.hpp"
#include "federation/common/federation_config.hpp"
#include "privacy/registry/hospital_account.hpp"

namespace hippocrypt::federation {

/// Of the hospital `index`; `run_folder` is where the run keeps the ledger's head, and beside it
/// lie the earlier runs that have kept theirs. Empty: a look ahead. Errors: those of ledger_home.
Result<privacy::AccountPlace> account_place(const FederationConfig& config, std::size_t index,
                                            const std::filesystem::path& run_folder = {});

/// Whether the hospital's account begins with this run. One whose account is lost looks the same,
/// so the user must say which it is. Errors: invalid_config (nothing is known of an account, and
/// config.privacy.is_first_use is not set).
Result<bool> begins_account(const FederationConfig& config, std::size_t index);

/// The newest run in a hospital's folder of runs, if it was charged and has not finished.
std::optional<std::string> unfinished_run(const std::filesystem::path& runs,
                                          const std::string& hospital);

/// What the aggregator keeps for the hospital (privacy/registry/ledger_witness.hpp); nothing where
/// the ledger is the run's. Errors: those of make_witness.
Result<std::optional<Bytes>> ledger_witness(const FederationConfig& config, std::size_t index);
/// With privacy.allows_overlap, a witness of another ledger home is recorded as an overlap. Errors:
/// those of check_witness and record_overlaps.
Status check_ledger_witness(const FederationConfig& config, std::size_t index, ByteView witness);

}  // namespace hippocrypt::federation
