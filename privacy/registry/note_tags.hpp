#pragma once
// Hashes by which notes are recognised under another file name. They are stored only under the key
// of their ledger home.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <span>
#include <vector>

#include "base/secret.hpp"
#include "base/sha256.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::privacy {

/// Both lists are ascending and hold no value twice.
struct NoteTags {
  std::vector<std::uint64_t> certain;  ///< of which one match shows a common patient
  std::vector<std::uint64_t> likely;   ///< of which a few may match by chance

  /// Sorts the lists and removes duplicates.
  void settle();
  /// Returns the tags under `key`, without which nobody can test a guess against them.
  NoteTags keyed(const SecretBytes& key) const;
  /// Both must be settled.
  NoteTags joined(const NoteTags& other) const;

  friend bool operator==(const NoteTags&, const NoteTags&) = default;
};

/// Returns the first 64 bits of a hash.
std::uint64_t tag_of(const Hash256& hash);

/// Returns whether an ascending list of hashes has `tag`.
bool has_tag(std::span<const std::uint64_t> tags, std::uint64_t tag);

/// Sorts the list and removes duplicates.
void settle_tags(std::vector<std::uint64_t>& tags);

/// Returns how many notes both have, or 0 if chance explains the matches: none is certain, and the
/// likely ones are fewer than three or than a fifth of the shorter list.
std::size_t common_notes(const NoteTags& first, const NoteTags& second);

/// Errors: not_found, io, limit_exceeded, malformed, unsupported (another version).
Result<NoteTags> read_tags(const std::filesystem::path& path);
/// Writes atomically. Errors: io.
Status write_tags(const std::filesystem::path& path, const NoteTags& tags);
/// Adds tags to those in a file, which need not exist. Errors: those of the two above.
Status add_tags(const std::filesystem::path& path, const NoteTags& tags);

}  // namespace hippocrypt::privacy
