#pragma once
// Where a ledger ended when somebody outside of its home looked. A ledger that ends before it, or
// holds another row there, is an older copy: its home was put back from a backup, say, and has
// forgotten what was spent since.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <span>
#include <string>

#include "base/sha256.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/ledger/ledger_entry.hpp"

namespace hippocrypt::privacy {

struct LedgerHead {
  std::string registry;  ///< of the home, RegistryFile::id
  std::string hospital;
  std::uint64_t rows = 0;
  Hash256 hash{};  ///< of the last of them

  friend bool operator==(const LedgerHead&, const LedgerHead&) = default;
};

/// Nothing where there is none. One that cannot be read is none either: it is not synced, so a
/// power cut may leave half of it.
std::optional<LedgerHead> read_head(const std::filesystem::path& path);
/// Writes in place and does not sync: it is called for every step of a training. Errors: io.
Status write_head(const std::filesystem::path& path, const LedgerHead& head);

/// Whether a ledger with these rows goes on from `head`, which was seen `where` ("before", "by the
/// run runs/heart"). Errors: tampered.
Status check_head(std::span<const LedgerRow> rows, const LedgerHead& head,
                  const std::string& where);

}  // namespace hippocrypt::privacy
