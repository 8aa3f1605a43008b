#pragma once
// The database and the key of a ledger home, and the marker beside the notes.

#include <filesystem>
#include <optional>
#include <string>

#include "base/secret.hpp"
#include "base/sha256.hpp"
#include "base/sqlite/sqlite.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/registry/ledger_head.hpp"

namespace hippocrypt::privacy {

/// The secret of a ledger home: it seals what others keep for the home, and shows whether a
/// registry belongs to it.
class HomeKey {
 public:
  /// The key in the file `path`, made and synced there (for its owner only) if there is none yet.
  /// Errors: io, malformed (no such key), unsupported (another version).
  static Result<HomeKey> load_or_create(const std::filesystem::path& path);

  /// Shows which key it is and nothing else of it.
  Hash256 check_value() const;
  /// A key that follows from this one, for one use only.
  SecretBytes derive(std::string_view use) const;
  SecretBytes for_note_tags() const { return derive("note tags"); }
  SecretBytes for_fingerprints() const { return derive("notes fingerprint"); }

 private:
  explicit HomeKey(SecretBytes bytes) : bytes_{std::move(bytes)} {}
  SecretBytes bytes_;
};

/// The home, open: made if neither it nor any ledger in it is there.
struct RegistryFile {
  SqliteDatabase database;
  HomeKey key;
  std::string id;  ///< hex; of this registry and no other

  /// Errors: io, malformed, unsupported (another version), unavailable, tampered (ledgers without
  /// their registry, a registry without its key).
  static Result<RegistryFile> open(const std::filesystem::path& home);

  /// Where the hospital's ledger ended when it was last charged; nothing before its first row.
  /// Errors: those of SqliteDatabase.
  Result<std::optional<LedgerHead>> head_of(const std::string& hospital);
  /// Never goes back. Errors: those of SqliteDatabase.
  Status note_head(const LedgerHead& head);

  /// Rows of ledgers beside notes that hospitals' ledgers hold, by their hashes. Errors: those of
  /// SqliteDatabase.
  Result<bool> has_imported(const Hash256& row);
  Status note_import(const Hash256& row);
};

/// Says beside the notes on whose account they are.
struct NotesMarker {
  std::string registry;  ///< RegistryFile::id
  std::string hospital;

  /// Nothing where there is none. Errors: io, malformed, unsupported (another version).
  static Result<std::optional<NotesMarker>> read(const std::filesystem::path& notes);
  /// Errors: io, as in a folder that is read-only.
  Status write(const std::filesystem::path& notes) const;
  static std::filesystem::path file_of(const std::filesystem::path& notes);
  /// Stands for the account inside masked notes, and does not show the hospital's name.
  std::string digest() const;
};

}  // namespace hippocrypt::privacy
