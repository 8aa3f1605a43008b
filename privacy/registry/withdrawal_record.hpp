#pragma once
// Where a ledger home keeps withdrawals. They are rows of an account's ledger. Those of a hospital
// without an account are rows of withdrawn/ledger.sqlite, since a ledger of its own would begin an
// account. Release 0.4.0 kept undated ones in withdrawn/NAME.tags, which are still read.
//
// All lists hold the keyed hashes of TagKeys, in ascending order. Errors of all functions: those of
// Ledger::open and read_tags.

#include <cstdint>
#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "privacy/ledger/withdrawal_rows.hpp"
#include "privacy/registry/registry_file.hpp"

namespace hippocrypt::privacy {

using KeyedTags = std::vector<std::uint64_t>;

std::filesystem::path ledger_without_account(const std::filesystem::path& home);

/// Returns whether anybody has withdrawn in this home, without reading a ledger.
bool may_have_withdrawals(const std::filesystem::path& home);

/// Returns the IDs that were withdrawn from this account.
Result<KeyedTags> withdrawn_from_account(const std::filesystem::path& home,
                                         const std::string& hospital);
/// Returns the IDs that were withdrawn under names that had no account.
Result<KeyedTags> withdrawn_without_account(const std::filesystem::path& home);
/// Returns the IDs of both kinds, from all accounts.
Result<KeyedTags> withdrawn_anywhere(const std::filesystem::path& home);

/// Returns the withdrawals of an account, or with an empty name those without an account.
Result<WithdrawalHistory> withdrawal_history(const std::filesystem::path& home,
                                             const std::string& hospital);
/// Does the same for an account whose ledger has these rows.
Result<WithdrawalHistory> withdrawal_history(const std::filesystem::path& home,
                                             const std::string& hospital,
                                             std::span<const LedgerRow> rows);

/// Appends a row for each patient who has an ID that the ledger lacks. It is durable on return.
Status record_withdrawn_ids(const std::filesystem::path& home, RegistryFile& registry,
                            const WithdrawalStamp& stamp, std::span<const KeyedTags> patients);

/// Returns a text that changes after every withdrawal, so that a run can look for one at each step.
std::string withdrawal_stamp(const std::filesystem::path& home);

}  // namespace hippocrypt::privacy
