#include "federation/client/features/sealed_rows.hpp"

#include <fmt/format.h>

#include <numeric>

#include "base/byte_reader.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/training/head_gradients.hpp"

namespace hippocrypt::federation {
namespace {

constexpr const char* features_name = "features.sealed";
constexpr std::size_t feature_tokens_per_thread = 2048;

}  // namespace

SealedRows::SealedRows(FeatureSource source, const Hash256& origin, std::size_t width,
                       std::uint64_t header_bytes)
    : source_{std::move(source)},
      width_{width},
      lora_{lora_update_hash(source_.adapter)},
      origin_{origin},
      pass_tokens_{is_padded()
                       ? feature_pass_tokens(source_.config)
                       : std::max<std::size_t>(source_.config.training.max_note_tokens,
                                               feature_tokens_per_thread * source_.threads)},
      end_{SealedFile::first_record + header_bytes},
      entries_(source_.units.size() + 1) {}

Status SealedRows::start(const std::string& what, const Watcher& watcher) {
  Status started = find_or_compute(what, watcher);
  if (started || started.error().code != Errc::io) return started;
  return Error{Errc::io, started.error().detail +
                             "; keep the run in a folder with room for the features, whose size "
                             "`hippocrypt plan` shows"};
}

Status SealedRows::find_or_compute(const std::string& what, const Watcher& watcher) {
  HIPPOCRYPT_TRY(const bool waits, waits_for_sampling());
  std::vector<std::size_t> wanted(waits ? 1 : entries_.size());
  std::iota(wanted.begin(), wanted.end(), entries_.size() - wanted.size());
  const FeatureWindows windows = assign_places(wanted);
  const auto passes =
      group_into_passes(windows, pass_tokens_, is_padded() ? feature_passes(source_.config) : 0);
  const std::filesystem::path path = source_.folder / features_name;
  const SecretBytes secret = secret_for(windows);
  const bool is_kept = !waits && !source_.folder.empty();
  if (is_kept) {
    if (auto found = SealedFile::open(path, secret.reveal())) file_ = std::move(*found);
  }
  const bool is_found = holds_all(passes);
  watcher.note(
      Notice::info("features", fmt::format("{} {}{}", is_found ? "reusing" : "computing", what,
                                           waits ? " when a patient is first sampled" : "")));
  if (is_found) return load(wanted);
  // The earlier file is copied, since appending to a torn record would use its nonce twice.
  const std::unique_ptr<SealedFile> partial = std::move(file_);
  HIPPOCRYPT_TRY(file_, is_kept ? SealedFile::create(path, secret.reveal()) : temporary_file());
  RecordCursor earlier{partial.get()};
  HIPPOCRYPT_TRY_VOID(write_header(earlier, *file_));
  HIPPOCRYPT_TRY_VOID(write_passes(passes, windows, earlier, watcher));
  return load(wanted);
}

Result<PackedRows> SealedRows::stored_rows(std::size_t entry) const {
  const PackedRows& loaded = entries_.at(entry).rows;
  if (loaded.empty()) return read_entry(entry);
  return loaded;
}

Status SealedRows::fetch(std::span<const std::size_t> units) {
  HIPPOCRYPT_TRY_VOID(failure_);
  std::vector<std::size_t> group;
  std::size_t tokens = 0;
  for (std::size_t i = 0; i < units.size(); ++i) {
    if (entries_.at(units[i]).place == 0) {
      group.push_back(units[i]);
      tokens += source_.units[units[i]].token_count();
    }
    if (group.empty() || (tokens < 4 * pass_tokens_ && i + 1 < units.size())) continue;
    failure_ = write_passes(group_into_passes(assign_places(group), pass_tokens_, 0), {}, {}, {});
    HIPPOCRYPT_TRY_VOID(failure_);
    HIPPOCRYPT_TRY_VOID(load(std::exchange(group, {})));
    tokens = 0;
  }
  return {};
}

Result<std::unique_ptr<SealedFile>> SealedRows::temporary_file() const {
  std::error_code ignored;  // Making the file fails too, and says why.
  return SealedFile::temporary(
      source_.folder.empty() ? std::filesystem::temp_directory_path(ignored) : source_.folder);
}

FeatureWindows SealedRows::assign_places(std::span<const std::size_t> entries) {
  FeatureWindows windows;
  for (const std::size_t entry : entries) {
    entries_[entry].place = end_;
    add_windows(windows, windows_of(entry));
    for (const TokenSequence& window : windows_of(entry))
      end_ += bytes_in(window) + SealedFile::tag_bytes;
  }
  return windows;
}

SecretBytes SealedRows::secret_for(const FeatureWindows& windows) const {
  Sha256 hash;
  hash.add_field(origin_).add_u64(is_padded() ? pass_tokens_ : 0);
  for (const TokenSequence* window : windows) {
    std::vector<std::uint32_t> places;
    for (const task::TokenRange& row : window->rows)
      places.insert(places.end(), {row.begin, row.count});
    hash.add_field(raw_bytes(places));
  }
  return secret_of_sequences(hash, windows);
}

std::optional<PackedRows> SealedRows::read_windows(RecordCursor& cursor,
                                                   const FeatureWindows& windows) const {
  PackedRows rows;
  if (windows.empty() && !cursor.read(std::span{rows})) return std::nullopt;
  for (const TokenSequence* window : windows) {
    rows.resize(rows.size() + values_in(*window));
    if (!cursor.read(std::span{rows}.last(values_in(*window)))) return std::nullopt;
  }
  return rows;
}

Result<PackedRows> SealedRows::read_entry(std::size_t entry) const {
  HIPPOCRYPT_CHECK(entries_[entry].place != 0, "a unit's features were not fetched");
  FeatureWindows windows;
  add_windows(windows, windows_of(entry));
  if (windows.empty()) return PackedRows{};
  RecordCursor cursor{file_.get(), entries_[entry].place};
  if (auto rows = read_windows(cursor, windows)) return std::move(*rows);
  return cursor.status.error();
}

bool SealedRows::holds_all(const std::vector<FeatureWindows>& passes) {
  RecordCursor cursor{file_.get()};
  return read_header(cursor) && std::ranges::all_of(passes, [&](const FeatureWindows& pass) {
           return read_windows(cursor, pass).has_value();
         });
}

Result<PackedRows> SealedRows::compute(FeatureWindows pass, const FeatureWindows& padding) {
  std::size_t tokens = 0;
  for (const TokenSequence* window : pass) tokens += window->size();
  // A hospital with an empty cohort has no windows of its own.
  const std::size_t longest =
      std::min<std::size_t>(source_.config.training.max_note_tokens, source_.shape->max_context);
  const TokenSequence filler = dummy_sequence(std::min(longest, pass_tokens_), nullptr);
  while (is_padded()) {
    const TokenSequence* next =
        padding.empty() ? &filler : padding[padding_choice_.below(padding.size())];
    tokens += next->size();
    if (tokens > pass_tokens_) break;
    pass.push_back(next);
  }
  return encode(pass, pass_tokens_);
}

Status SealedRows::append(const FeatureWindows& pass, std::span<std::uint16_t> rows) {
  if (pass.empty()) HIPPOCRYPT_TRY_VOID(file_->append({}));
  for (const TokenSequence* window : pass) {
    HIPPOCRYPT_TRY_VOID(file_->append(std::as_writable_bytes(rows.first(values_in(*window)))));
    rows = rows.subspan(values_in(*window));
  }
  if (!is_padded()) return {};
  // Padding is written too, or the pause after a micro-batch would show its share.
  HIPPOCRYPT_TRY(const auto waste, temporary_file());
  HIPPOCRYPT_TRY_VOID(waste->append(std::as_writable_bytes(rows)));
  return {};
}

Status SealedRows::write_passes(const std::vector<FeatureWindows>& passes,
                                const FeatureWindows& padding, RecordCursor earlier,
                                const Watcher& watcher) {
  const auto report = [&](std::size_t done, std::size_t tokens) {
    if (watcher.on_work) watcher.on_work({WorkKind::features, 0, 0, done, passes.size(), tokens});
  };
  report(0, 0);
  for (std::size_t p = 0; p < passes.size(); ++p) {
    if (auto kept = read_windows(earlier, passes[p])) {
      HIPPOCRYPT_TRY_VOID(append(passes[p], *kept));
      continue;
    }
    if (watcher.is_stopped()) return Error{Errc::cancelled, "stopped by the user"};
    HIPPOCRYPT_TRY(PackedRows rows, compute(passes[p], padding));
    HIPPOCRYPT_TRY_VOID(append(passes[p], rows));
    std::size_t tokens = 0;
    for (const TokenSequence* window : passes[p]) tokens += window->size();
    report(p + 1, is_padded() ? pass_tokens_ : tokens);
  }
  return {};
}

Status SealedRows::load(const std::vector<std::size_t>& entries) {
  for (const std::size_t entry : entries) {
    for (const TokenSequence& window : windows_of(entry)) computed_bytes_ += bytes_in(window);
    if (computed_bytes_ > feature_memory_limit(source_.config)) break;
    HIPPOCRYPT_TRY(entries_[entry].rows, read_entry(entry));
    entries_[entry].rows.shrink_to_fit();
  }
  return {};
}

void remove_features(const std::filesystem::path& folder) {
  std::error_code ignored;
  if (!folder.empty()) std::filesystem::remove(folder / features_name, ignored);
}

}  // namespace hippocrypt::federation
