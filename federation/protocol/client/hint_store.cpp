#include "federation/protocol/client/hint_store.hpp"

#include <algorithm>
#include <set>
#include <system_error>

#include "base/byte_reader.hpp"
#include "base/checksum.hpp"
#include "base/file.hpp"
#include "base/file_lock.hpp"
#include "base/folder_entries.hpp"
#include "federation/protocol/client/hint_file.hpp"
#include "federation/protocol/client/hint_stream.hpp"
#include "federation/protocol/core/hint_pieces.hpp"

namespace hippocrypt::protocol {
namespace {

/// How often hints without their hash are downloaded anew: a part that an earlier process left may
/// have been damaged.
constexpr int max_downloads = 2;

constexpr const char* suffix = ".hints";

/// Names the checksum of hints that have had their hash, which spares later starts the hashing.
std::filesystem::path checksum_name(const std::filesystem::path& path) {
  return path.string() + ".sum";
}

}  // namespace

bool is_hint_file(const std::filesystem::path& path) {
  const std::string name = path.filename().string();
  constexpr std::size_t digits = 2 * sizeof(Hash256);
  return name.find_first_not_of("0123456789abcdef") == digits && name.find(suffix) == digits;
}

/// Hints to be kept.
struct HintStore::Entry {
  TileKind kind;
  Hash256 sha256;
  std::uint64_t words;
  std::filesystem::path path;
  bool is_needed;
  bool is_stored;  ///< Otherwise it is used only if it is there already.
  std::uint64_t bytes() const { return words * sizeof(std::uint32_t); }
  /// Returns the bytes of all.
  static std::uint64_t bytes_of(const std::vector<Entry>& entries) {
    std::uint64_t sum = 0;
    for (const Entry& entry : entries) sum += entry.bytes();
    return sum;
  }
};

/// First come until the limit is reached; what does not fit any more may leave room for less.
std::vector<HintStore::Entry> HintStore::wanted(const ServerSetup& setup) const {
  std::vector<Entry> entries;
  const auto products = options_.needed ? options_.needed(setup.config()) : NeededProducts{};
  const auto needed = setup.kinds(products);
  for (const TileKind& kind : setup.kinds()) {
    const SiteProduct& product = setup.product(kind);
    entries.push_back({kind, product.hint_sha256,
                       crypto::lane_polys_words(product.outputs, setup.params().ring_dim()),
                       options_.folder / (to_hex(product.hint_sha256) + suffix),
                       std::ranges::find(needed, kind) != needed.end(),
                       products.is_stored(kind.site.block)});
  }
  std::stable_partition(entries.begin(), entries.end(),
                        [](const Entry& entry) { return entry.is_needed; });
  HintLimit limit{options_.limit_bytes};
  std::vector<Entry> kept;
  for (Entry& entry : entries) {
    if (limit.keeps(entry.bytes())) kept.push_back(std::move(entry));
  }
  return kept;
}

Status HintStore::provide(ServerSetup& setup, ProductTransport& transport) {
  const std::scoped_lock lock{mutex_};
  std::error_code failure;
  std::filesystem::create_directories(options_.folder, failure);
  HIPPOCRYPT_TRY(const FileLock folder, wait_for_lock(options_.folder / "lock", options_.observer));
  std::vector<Entry> entries = wanted(setup), missing;
  HIPPOCRYPT_TRY_VOID(ask_server_to_make(setup, transport, entries));
  remove_others(entries);
  std::erase_if(entries, [](const Entry& entry) { return !entry.is_needed; });
  for (const Entry& entry : entries) {
    if (!adopt(setup, entry, Trust::checked) && entry.is_stored) missing.push_back(entry);
    HIPPOCRYPT_TRY_VOID(options_.observer.check());
  }
  HIPPOCRYPT_TRY_VOID(check_disk_for("the hints", Entry::bytes_of(missing), options_.folder,
                                     "lower hint_cache in the site file, at the cost of traffic"));
  HIPPOCRYPT_TRY_VOID(make_missing(setup, missing));
  for (int i = 0; i < max_downloads && !missing.empty(); ++i) {
    HIPPOCRYPT_TRY_VOID(download(setup, transport, missing));
  }
  if (missing.empty()) return Ok{};
  return wrong_hint_hash();
}

/// Asks for the first words of needed hints whose hash the table lacks, and then gives stale.
Status HintStore::ask_server_to_make(const ServerSetup& setup, ProductTransport& transport,
                                     const std::vector<Entry>& entries) const {
  std::vector<HintRequest> pieces;
  for (const Entry& entry : entries) {
    if (entry.is_needed && entry.sha256 == Hash256{})
      pieces.push_back({{setup.ids(entry.kind, pieces.size()), 0, crypto::lanes}});
  }
  if (pieces.empty()) return {};
  WorkMeter meter{options_.observer, "the blind server is computing hints",
                  static_cast<double>(pieces.size())};
  for (HintStream stream{transport, std::move(pieces), 1}; !stream.done();) {
    HIPPOCRYPT_TRY_VOID(stream.next());
    HIPPOCRYPT_TRY_VOID(meter.advance(1));
  }
  return Error{Errc::stale, "the blind server's table lacks hints that it has sent; restart it"};
}

/// Maps a file that is there and whole; one that has just been hashed is not read again.
Status HintStore::adopt(ServerSetup& setup, const Entry& entry, Trust trust) {
  HIPPOCRYPT_TRY(SharedBytes words, map_file(entry.path, entry.bytes()));
  if (words->size() != entry.bytes()) return Error{Errc::mismatch, "a file of another size"};
  const auto* const first = reinterpret_cast<const std::uint32_t*>(words->data());
  const Checksum sum = checksum_of(*words);
  const auto noted = read_file(checksum_name(entry.path), sizeof sum);
  if (!noted || !same_bytes(*noted, raw_bytes(sum))) {
    if (trust == Trust::checked) {
      HIPPOCRYPT_TRY_VOID(
          check_hints(setup.product(entry.kind), {first, static_cast<std::size_t>(entry.words)}));
      release_mapped_pages(*words);
    }
    // Without it, the next start only takes longer.
    static_cast<void>(write_file_atomically(checksum_name(entry.path), raw_bytes(sum)));
  }
  setup.set_hints(entry.kind, std::move(words));
  return Ok{};
}

/// Leaves in `missing` what is to be downloaded.
Status HintStore::make_missing(ServerSetup& setup, std::vector<Entry>& missing) {
  if (missing.empty()) return Ok{};
  const Status made = make_all(setup, missing);
  // Hints of other weights than one's own are no reason to believe the server's.
  const bool is_final =
      !made && (made.error().code == Errc::mismatch || made.error().code == Errc::cancelled);
  return options_.may_download && !is_final ? Ok{} : made;
}

/// Other weights than the server's show at the first matrix.
Status HintStore::make_all(ServerSetup& setup, std::vector<Entry>& missing) {
  if (!options_.make) {
    return Error{Errc::unavailable,
                 "hints cannot be computed without the model's frozen weights; have them "
                 "downloaded, or give the whole model"};
  }
  HIPPOCRYPT_TRY(const Maker make, options_.make());
  const auto work_of = [&setup](const Entry& entry) {
    return static_cast<double>(entry.words * setup.product(entry.kind).inputs);
  };
  double work = 0;
  for (const Entry& entry : missing) work += work_of(entry);
  WorkMeter meter{options_.observer, "computing hints", work};
  while (!missing.empty()) {
    const Entry entry = missing.front();
    HIPPOCRYPT_TRY(const crypto::LanePolys hints, make(entry.kind, setup.masks(entry.kind)));
    const ByteView bytes = raw_bytes(hints.view().words());
    if (sha256(bytes) != entry.sha256) {
      return Error{
          Errc::mismatch,
          "the hints that the blind server states are not those of the weights here; use the "
          "same model on both sides"};
    }
    HIPPOCRYPT_TRY_VOID(write_file_atomically(entry.path, bytes));
    HIPPOCRYPT_TRY_VOID(adopt(setup, entry, Trust::as_written));
    missing.erase(missing.begin());
    HIPPOCRYPT_TRY_VOID(meter.advance(work_of(entry)));
  }
  return Ok{};
}

/// One stream for all of them; leaves in `missing` what turned out to be damaged.
Status HintStore::download(ServerSetup& setup, ProductTransport& transport,
                           std::vector<Entry>& missing) {
  std::vector<HintRequest> pieces;
  for (const Entry& entry : missing) {
    const auto more = hint_pieces(setup, entry.kind, words_left(entry.path, entry.words));
    pieces.insert(pieces.end(), more.begin(), more.end());
  }
  WorkMeter meter{options_.observer, "downloading hints", static_cast<double>(pieces.size())};
  HintStream stream{transport, std::move(pieces), options_.pieces_in_flight};
  std::vector<Entry> damaged;
  for (const Entry& entry : missing) {
    HIPPOCRYPT_TRY(auto file, GrowingHintFile::open(entry.path, entry.words));
    while (file.size() < entry.words) {
      HIPPOCRYPT_TRY(const auto words, stream.next());
      HIPPOCRYPT_TRY_VOID(file.append(words));
      HIPPOCRYPT_TRY_VOID(meter.advance(1));
    }
    const Status finished = file.finish(entry.sha256);
    if (finished) {
      HIPPOCRYPT_TRY_VOID(adopt(setup, entry, Trust::as_written));
    } else if (finished.error().code == Errc::mismatch) {
      damaged.push_back(entry);
    } else {
      return finished.error();
    }
  }
  missing = std::move(damaged);
  return Ok{};
}

void HintStore::remove_others(const std::vector<Entry>& entries) const {
  std::set<std::filesystem::path> kept;
  for (const Entry& entry : entries) {
    kept.insert(entry.path);
    kept.insert(growing_name(entry.path));
    kept.insert(checksum_name(entry.path));
  }
  for (const auto& file : folder_entries(options_.folder)) {
    if (kept.contains(file) || !is_hint_file(file)) continue;
    std::error_code ignored;  // what stays only takes room
    std::filesystem::remove(file, ignored);
  }
}

}  // namespace hippocrypt::protocol
