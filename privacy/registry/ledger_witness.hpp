#pragma once
// The head of a hospital's ledger as others may keep it for the hospital: sealed with the key of
// its home and always of the same length, so that it shows neither how much was spent nor on what.
// If the whole machine of the hospital is put back from a backup, whoever kept it tells.

#include <array>
#include <filesystem>
#include <string>

#include "base/bytes.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::privacy {

/// Nonce, registry, rows, hash and tag.
inline constexpr std::size_t witness_bytes = 12 + 16 + 8 + 32 + 16;
using LedgerWitness = std::array<std::uint8_t, witness_bytes>;

/// Of the ledger as it is now; of an account without a row, too. Errors: those of
/// RegistryFile::open.
Result<LedgerWitness> make_witness(const std::filesystem::path& home, const std::string& hospital);

/// Whether the ledger goes on from what it was when `witness` was made. Errors: tampered (it is
/// older, or the witness was made in another home, which has the reason notes_overlap), those of
/// RegistryFile::open and Ledger::open_to_read.
Status check_witness(const std::filesystem::path& home, const std::string& hospital,
                     ByteView witness);

}  // namespace hippocrypt::privacy
