#pragma once
// The releases of `embed` that a ledger home has seen. A ledger beside the notes is left behind
// when they get another name, so the home keeps a copy of each row, and the tags of its notes.

#include <filesystem>
#include <span>

#include "privacy/dp_forward/embedding_release.hpp"
#include "privacy/registry/tag_store.hpp"

namespace hippocrypt::app {

/// Other releases wait while it is open, so that two cannot both take the rest of a budget.
class ReleaseHistory {
 public:
  /// `tags` are those of the notes to release. Errors: those of Ledger::open.
  static Result<ReleaseHistory> open(privacy::TagStore store, FileLock lock,
                                     privacy::NoteTags tags);

  /// Sorts the known releases by whether they had any of these notes. Errors: those of
  /// TagStore::sharing.
  Result<privacy::OtherReleases> others() const;
  /// Remembers the release, and the other rows of its ledger that are not known yet. Call it before
  /// anything is written. Errors: those of TagStore::add and Ledger::charge.
  Status remember(const privacy::EmbeddingRelease& release,
                  std::span<const privacy::LedgerRow> rows);

 private:
  ReleaseHistory(privacy::TagStore store, FileLock lock, privacy::NoteTags tags,
                 privacy::Ledger copies)
      : store_{std::move(store)},
        lock_{std::move(lock)},
        tags_{std::move(tags)},
        copies_{std::move(copies)} {}

  privacy::TagStore store_;
  FileLock lock_;
  privacy::NoteTags tags_;
  privacy::Ledger copies_;
};

}  // namespace hippocrypt::app
