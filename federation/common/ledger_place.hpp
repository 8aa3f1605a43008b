#pragma once
// Where ledgers lie.

#include <filesystem>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

/// The user's ledger home: `configured` if it is set, else $HIPPOCRYPT_HOME, else hippocrypt/ in
/// $XDG_DATA_HOME or ~/.local/share. Errors: invalid_config (nothing says where that is).
Result<std::filesystem::path> ledger_home(const std::filesystem::path& configured);

/// What a run that trains asks before it leaves anything behind: whether its ledgers have a place.
/// Errors: those of ledger_home.
Status check_ledger_place(const PrivacyConfig& config);

/// Whether the user named the home: `configured` or $HIPPOCRYPT_HOME. Another user, or a container
/// made anew, has another default.
bool is_ledger_home_chosen(const std::filesystem::path& configured);

/// The ledger of a hospital: in its run folder (then relative to that), or in the ledger home. Who
/// has no home opens no ledger, but keeps records of others', as an aggregator does.
std::filesystem::path ledger_of(const PrivacyConfig& config, const std::string& hospital);

/// Where a run keeps the head of a hospital's ledger that lies in the ledger home.
std::filesystem::path ledger_head_of(const std::filesystem::path& run_folder,
                                     const std::string& hospital);
/// Those that the runs in the folder `runs` have kept.
std::vector<std::filesystem::path> ledger_heads_in(const std::filesystem::path& runs,
                                                   const std::string& hospital);

}  // namespace hippocrypt::federation
