#pragma once
// The tags of notes that were used without an account: by `train --public`, or by `embed`. A store
// is a folder of the ledger home with a key of its own, so it needs no registry.

#include <filesystem>
#include <string>
#include <vector>

#include "base/file_lock.hpp"
#include "privacy/registry/note_tags.hpp"

namespace hippocrypt::privacy {

/// All functions take tags that are not keyed yet.
class TagStore {
 public:
  static TagStore of_public_runs(const std::filesystem::path& home) {
    return TagStore{home / "public"};
  }
  static TagStore of_embeddings(const std::filesystem::path& home) {
    return TagStore{home / "embeddings"};
  }

  const std::filesystem::path& folder() const { return folder_; }
  /// Creates the store for its owner only, and keeps other writers out. Errors: io.
  Result<FileLock> lock() const;
  /// Adds tags to those under `name`; the caller holds lock(). Errors: those of add_tags and
  /// sharing().
  Status add(const std::string& name, const NoteTags& tags) const;
  bool is_empty() const { return files().empty(); }
  bool has(const std::string& name) const;
  /// Returns the names that have some of these notes. It creates nothing. Errors: tampered (the key
  /// is missing), those of read_tags and HomeKey.
  Result<std::vector<std::string>> sharing(const NoteTags& tags) const;

 private:
  explicit TagStore(std::filesystem::path folder) : folder_{std::move(folder)} {}
  std::vector<std::filesystem::path> files() const;
  Result<NoteTags> keyed(const NoteTags& tags) const;

  std::filesystem::path folder_;
};

}  // namespace hippocrypt::privacy
