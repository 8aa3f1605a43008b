#include "federation/protocol/client/tile_counts.hpp"

#include <algorithm>
#include <charconv>

#include "base/file.hpp"
#include "base/file_lock.hpp"

namespace hippocrypt::protocol {
namespace {

/// Nobody encrypts so many tiles, so a higher limit is not worth a file.
constexpr std::uint64_t unreachable_tiles = std::uint64_t{1} << 60;

Result<std::uint64_t> read_tile_count(const std::filesystem::path& path) {
  const Result<std::string> text = read_text_file(path, 64);
  std::uint64_t count = 0;
  if (!text && text.error().code == Errc::not_found) return count;
  if (!text) return text.error();
  const auto read = std::from_chars(text->data(), text->data() + text->size(), count);
  if (read.ec == std::errc{}) return count;
  return Error{Errc::malformed, path.string() +
                                    " does not hold a number of tiles; put a backup back, or ask "
                                    "the blind server's operator for new masks"};
}

}  // namespace

TileCounts::~TileCounts() {
  if (folder_.empty()) return;
  for (const auto& [nonce, left] : left_) {
    if (left > 0) static_cast<void>(trade(nonce, left, 0));  // a count that is too high is safe
  }
}

Result<bool> TileCounts::take(const crypto::MaskNonce& nonce) {
  if (limit_ >= unreachable_tiles) return true;
  const std::scoped_lock lock{mutex_};
  std::uint64_t& left = left_.try_emplace(nonce, folder_.empty() ? limit_ : 0).first->second;
  if (left == 0 && !folder_.empty()) {
    HIPPOCRYPT_TRY(left, trade(nonce, 0, chunk));
  }
  if (left == 0) return false;
  --left;
  return true;
}

/// Returns how many of the `wanted` tiles have been reserved.
Result<std::uint64_t> TileCounts::trade(const crypto::MaskNonce& nonce, std::uint64_t returned,
                                        std::uint64_t wanted) const {
  HIPPOCRYPT_TRY(const FileLock lock, FileLock::take(folder_ / "tiles.lock"));
  const std::filesystem::path path = folder_ / (to_hex(nonce) + ".tiles");
  HIPPOCRYPT_TRY(std::uint64_t count, read_tile_count(path));
  count -= std::min(count, returned);
  const std::uint64_t granted = std::min(wanted, limit_ - std::min(limit_, count));
  const std::string text = std::to_string(count + granted) + "\n";
  HIPPOCRYPT_TRY_VOID(write_file_atomically(path, as_bytes(text)));
  return granted;
}

}  // namespace hippocrypt::protocol
