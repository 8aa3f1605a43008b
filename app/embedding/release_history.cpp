#include "app/embedding/release_history.hpp"

#include <algorithm>

#include "privacy/dp_forward/forward_account.hpp"

namespace hippocrypt::app {
namespace {

/// Is the run of a row that was found in a ledger. Its tags are those of a later release from that
/// ledger, so they cannot show that it had other notes.
constexpr std::string_view adopted_release = "adopted";

std::string release_name(const privacy::LedgerEntry& entry) {
  return to_hex(sha256(as_bytes(entry.noise_source)));
}

}  // namespace

Result<ReleaseHistory> ReleaseHistory::open(privacy::TagStore store, FileLock lock,
                                            privacy::NoteTags tags) {
  const auto mode =
      store.is_empty() ? privacy::LedgerMode::create_if_missing : privacy::LedgerMode::must_exist;
  HIPPOCRYPT_TRY(auto copies, privacy::Ledger::open(store.folder() / "releases.sqlite", mode));
  return ReleaseHistory{std::move(store), std::move(lock), std::move(tags), std::move(copies)};
}

Result<privacy::OtherReleases> ReleaseHistory::others() const {
  HIPPOCRYPT_TRY(const auto sharing, store_.sharing(tags_));
  privacy::OtherReleases others;
  for (const privacy::LedgerRow& row : copies_.rows()) {
    const std::string name = release_name(row.entry);
    if (!store_.has(name) || std::ranges::count(sharing, name) > 0) {
      others.related.push_back(row.entry);
    } else if (row.entry.run != adopted_release) {
      others.unrelated.insert(row.entry.noise_source);
    }
  }
  return others;
}

Status ReleaseHistory::remember(const privacy::EmbeddingRelease& release,
                                std::span<const privacy::LedgerRow> rows) {
  for (const privacy::LedgerRow& row : rows) {
    const auto is_copy = [&row](const privacy::LedgerRow& copy) {
      return copy.entry.noise_source == row.entry.noise_source;
    };
    if (!privacy::is_forward(row.entry) || std::ranges::any_of(copies_.rows(), is_copy)) continue;
    privacy::LedgerEntry copy = row.entry;
    copy.dataset = sha256(as_bytes(copy.noise_source));  // The home holds no unkeyed fingerprint.
    if (row.id != release.ledger_row()) copy.run = adopted_release;
    HIPPOCRYPT_TRY_VOID(store_.add(release_name(copy), tags_));
    HIPPOCRYPT_TRY_VOID(copies_.charge(copy));
  }
  return {};
}

}  // namespace hippocrypt::app
