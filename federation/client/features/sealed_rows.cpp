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

SealedRows::SealedRows(FeatureSource source, const Hash256& origin, std::size_t width)
    : source_{std::move(source)},
      width_{width},
      lora_{lora_update_hash(source_.adapter)},
      origin_{origin},
      pass_tokens_{is_padded()
                       ? feature_pass_tokens(source_.config)
                       : std::max<std::size_t>(source_.config.training.max_note_tokens,
                                               feature_tokens_per_thread * source_.threads)},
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
  const FeatureWindows windows = windows_of_all(wanted);
  const auto passes =
      group_into_passes(windows, pass_tokens_, is_padded() ? feature_passes(source_.config) : 0);
  const std::filesystem::path path = source_.folder / features_name;
  const SecretBytes secret = secret_for(windows);
  const bool is_kept = !waits && !source_.folder.empty();
  Result<CacheFile> earlier = is_kept ? CacheFile::open(path, secret) : Error{Errc::io, {}};
  const bool has_header = earlier && read_header(*earlier);
  const std::size_t header = has_header ? earlier->records() : 0;
  const std::size_t intact = has_header ? verify_passes(*earlier, passes) : 0;
  const bool is_found = intact == passes.size();
  watcher.note(
      Notice::info("features", fmt::format("{} {}{}", is_found ? "reusing" : "computing", what,
                                           waits ? " when a patient is first sampled" : "")));
  if (is_found) {
    file_ = std::make_unique<CacheFile>(std::move(*earlier));
    return load(wanted, header);
  }
  HIPPOCRYPT_TRY(CacheFile file, is_kept ? CacheFile::create(path, secret)
                                         : CacheFile::temporary(scratch_folder()));
  file_ = std::make_unique<CacheFile>(std::move(file));
  HIPPOCRYPT_TRY_VOID(write_header(*file_));
  const std::size_t first = file_->records();
  for (const FeatureWindows& pass : std::span{passes}.first(intact)) {
    HIPPOCRYPT_TRY(PackedRows rows, read_windows(*earlier, file_->records(), pass));
    HIPPOCRYPT_TRY_VOID(append(pass, rows));
  }
  HIPPOCRYPT_TRY_VOID(write_passes(passes, intact, windows, watcher));
  return load(wanted, first);
}

Result<PackedRows> SealedRows::stored_rows(std::size_t entry) const {
  const Entry& stored = entries_.at(entry);
  if (!stored.rows.empty()) return stored.rows;
  HIPPOCRYPT_CHECK(stored.record.has_value(), "a unit's features were not fetched");
  return read_windows(*file_, *stored.record, windows_of_all({&entry, 1}));
}

Status SealedRows::fetch(std::span<const std::size_t> units) {
  std::vector<std::size_t> group;
  std::size_t tokens = 0;
  for (std::size_t i = 0; i < units.size(); ++i) {
    if (!entries_.at(units[i]).record) {
      group.push_back(units[i]);
      tokens += source_.units[units[i]].token_count();
    }
    if (group.empty() || (tokens < 4 * pass_tokens_ && i + 1 < units.size())) continue;
    const std::size_t first = file_->records();
    const auto passes = group_into_passes(windows_of_all(group), pass_tokens_, 0);
    HIPPOCRYPT_TRY_VOID(write_passes(passes, 0, {}, {}));
    HIPPOCRYPT_TRY_VOID(load(std::exchange(group, {}), first));
    tokens = 0;
  }
  return {};
}

std::filesystem::path SealedRows::scratch_folder() const {
  std::error_code ignored;  // Making a file there fails too, and says why.
  return source_.folder.empty() ? std::filesystem::temp_directory_path(ignored) : source_.folder;
}

FeatureWindows SealedRows::windows_of_all(std::span<const std::size_t> entries) const {
  FeatureWindows windows;
  for (const std::size_t entry : entries) add_windows(windows, windows_of(entry));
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

Result<PackedRows> SealedRows::read_windows(const CacheFile& file, std::size_t record,
                                            const FeatureWindows& windows) const {
  PackedRows rows;
  for (const TokenSequence* window : windows) {
    rows.resize(rows.size() + values_in(*window));
    HIPPOCRYPT_TRY_VOID(file.read(record++, std::span{rows}.last(values_in(*window))));
  }
  return rows;
}

std::size_t SealedRows::verify_passes(CacheFile& file,
                                      std::span<const FeatureWindows> passes) const {
  for (std::size_t p = 0; p < passes.size(); ++p) {
    if (passes[p].empty() && !file.verify_next(0)) return p;
    for (const TokenSequence* window : passes[p]) {
      if (!file.verify_next(bytes_in(*window))) return p;
    }
  }
  return passes.size();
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
  if (pass.empty()) HIPPOCRYPT_TRY_VOID(file_->append_empty());
  for (const TokenSequence* window : pass) {
    HIPPOCRYPT_TRY_VOID(file_->append(rows.first(values_in(*window))));
    rows = rows.subspan(values_in(*window));
  }
  return is_padded() ? write_and_drop(scratch_folder(), rows) : Status{};
}

Status SealedRows::write_passes(std::span<const FeatureWindows> passes, std::size_t first,
                                const FeatureWindows& padding, const Watcher& watcher) {
  const auto report = [&](std::size_t done, std::size_t tokens) {
    if (watcher.on_work) watcher.on_work({WorkKind::features, 0, 0, done, passes.size(), tokens});
  };
  report(0, 0);
  for (std::size_t p = first; p < passes.size(); ++p) {
    if (watcher.is_stopped()) return Error{Errc::cancelled, "stopped by the user"};
    HIPPOCRYPT_TRY(PackedRows rows, compute(passes[p], padding));
    HIPPOCRYPT_TRY_VOID(append(passes[p], rows));
    std::size_t tokens = 0;
    for (const TokenSequence* window : passes[p]) tokens += window->size();
    report(p + 1, is_padded() ? pass_tokens_ : tokens);
  }
  return {};
}

Status SealedRows::load(std::span<const std::size_t> entries, std::size_t record) {
  for (const std::size_t entry : entries) {
    entries_[entry].record = record;
    record += windows_of(entry).size();
    for (const TokenSequence& window : windows_of(entry)) computed_bytes_ += bytes_in(window);
    if (computed_bytes_ > feature_memory_limit(source_.config)) continue;
    HIPPOCRYPT_TRY(entries_[entry].rows, stored_rows(entry));
    entries_[entry].rows.shrink_to_fit();
  }
  return {};
}

void remove_features(const std::filesystem::path& folder) {
  std::error_code ignored;
  if (!folder.empty()) std::filesystem::remove(folder / features_name, ignored);
}

}  // namespace hippocrypt::federation
