#pragma once
// Computes the rows of a hospital's windows once, and keeps them in a cache file. Its records are a
// subclass's header, the rows of each window, and an empty one for each micro-batch that holds only
// padding.

#include "federation/client/backend/cache_file.hpp"
#include "federation/client/features/feature_encoder.hpp"
#include "federation/client/features/packed_rows.hpp"

namespace hippocrypt::federation {

class SealedRows {
 public:
  virtual ~SealedRows() = default;

  /// Computes what no earlier process has stored. `what` names the rows in a notice. Errors:
  /// cancelled, io, not_finite, those of the backend.
  Status start(const std::string& what, const Watcher& watcher);
  /// These do what FeatureStore's functions of the same names do.
  bool is_for(const model::LoraAdapter& adapter) const {
    return lora_update_hash(adapter) == lora_;
  }
  Status fetch(std::span<const std::size_t> units);

  /// An entry is a unit, or after the last one the held-out notes.
  std::span<const TokenSequence> windows_of(std::size_t entry) const {
    return entry < source_.units.size() ? source_.units[entry].sequences : source_.heldout;
  }

 protected:
  /// A row has `width` values.
  SealedRows(FeatureSource source, const Hash256& origin, std::size_t width);

  const FeatureSource& source() const { return source_; }
  const Hash256& origin() const { return origin_; }
  /// Returns the rows of an entry. Many threads may call it at once. Errors: io.
  Result<PackedRows> stored_rows(std::size_t entry) const;

 private:
  struct Entry {
    std::optional<std::size_t> record = {};  ///< of its first window, once it is computed
    PackedRows rows = {};                    ///< empty: they are only on disk
  };

  /// Returns the rows of one window after another. A blind server sees `capacity` tokens.
  virtual Result<PackedRows> encode(const FeatureWindows& windows, std::size_t capacity) = 0;
  /// Returns whether units may be left until they are first sampled.
  virtual Result<bool> waits_for_sampling() const { return false; }
  virtual Status read_header(CacheFile&) { return {}; }
  /// Appends the header that it has read, or else a new one.
  virtual Status write_header(CacheFile&) { return {}; }

  bool is_padded() const { return source_.config.encryption.uses_server(); }
  std::size_t values_in(const TokenSequence& window) const { return window.rows.size() * width_; }
  std::uint64_t bytes_in(const TokenSequence& window) const {
    return values_in(window) * sizeof(PackedRows::value_type);
  }
  Status find_or_compute(const std::string& what, const Watcher& watcher);
  std::filesystem::path scratch_folder() const;
  FeatureWindows windows_of_all(std::span<const std::size_t> entries) const;
  SecretBytes secret_for(const FeatureWindows& windows) const;
  Result<PackedRows> read_windows(const CacheFile& file, std::size_t record,
                                  const FeatureWindows& windows) const;
  /// Returns how many of the leading passes are intact.
  std::size_t verify_passes(CacheFile& file, std::span<const FeatureWindows> passes) const;
  /// Pads with other windows of the hospital, so that padding takes as long as notes do. Their rows
  /// follow those of `pass`.
  Result<PackedRows> compute(FeatureWindows pass, const FeatureWindows& padding);
  Status append(const FeatureWindows& pass, std::span<std::uint16_t> rows);
  /// Computes and appends the passes from `first` on.
  Status write_passes(std::span<const FeatureWindows> passes, std::size_t first,
                      const FeatureWindows& padding, const Watcher& watcher);
  /// Records that the windows of these entries begin at `record`, and keeps as many of them in
  /// memory as the limit allows.
  Status load(std::span<const std::size_t> entries, std::size_t record);

  FeatureSource source_;
  std::size_t width_;
  Hash256 lora_, origin_;
  std::size_t pass_tokens_;
  std::uint64_t computed_bytes_ = 0;
  std::vector<Entry> entries_;
  std::unique_ptr<CacheFile> file_;
  SeededSequence padding_choice_{1, "padding of the features"};
};

}  // namespace hippocrypt::federation
