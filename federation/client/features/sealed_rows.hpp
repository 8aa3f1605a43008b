#pragma once
// Computes the rows of a hospital's windows once, and keeps them in a file. It is sealed under a
// key that is derived from the notes, the model and the adapter, so a stale one cannot be read. Its
// records are a subclass's header, the rows of each window, and an empty one for each micro-batch
// that holds only padding.

#include "base/sealed_file.hpp"
#include "federation/client/features/feature_encoder.hpp"
#include "federation/client/features/packed_rows.hpp"

namespace hippocrypt::federation {

/// Reads records in order, and gives up for good at the first that is missing or damaged.
struct RecordCursor {
  const SealedFile* file = nullptr;
  std::uint64_t place = SealedFile::first_record;
  Status status = {};

  template <class T>
  bool read(std::span<T> values) {
    if (file == nullptr || !status) return false;
    status = file->read(place, std::as_writable_bytes(values));
    place += values.size_bytes() + SealedFile::tag_bytes;
    return static_cast<bool>(status);
  }
};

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
  /// A row has `width` values, and the header takes `header_bytes` of the file.
  SealedRows(FeatureSource source, const Hash256& origin, std::size_t width,
             std::uint64_t header_bytes);

  const FeatureSource& source() const { return source_; }
  const Hash256& origin() const { return origin_; }
  /// Returns the rows of an entry. Many threads may call it at once. Errors: io.
  Result<PackedRows> stored_rows(std::size_t entry) const;

 private:
  struct Entry {
    std::uint64_t place = 0;  ///< of its first record; 0: it has not been computed
    PackedRows rows = {};     ///< empty: they are only on disk
  };

  /// Returns the rows of one window after another. A blind server sees `capacity` tokens.
  virtual Result<PackedRows> encode(const FeatureWindows& windows, std::size_t capacity) = 0;
  /// Returns whether units may be left until they are first sampled.
  virtual Result<bool> waits_for_sampling() const { return false; }
  virtual bool read_header(RecordCursor&) { return true; }
  /// Appends the header, which it takes from an earlier file if that has one.
  virtual Status write_header(RecordCursor& /*earlier*/, SealedFile&) { return {}; }

  bool is_padded() const { return source_.config.encryption.uses_server(); }
  std::size_t values_in(const TokenSequence& window) const { return window.rows.size() * width_; }
  std::uint64_t bytes_in(const TokenSequence& window) const {
    return values_in(window) * sizeof(PackedRows::value_type);
  }
  Status find_or_compute(const std::string& what, const Watcher& watcher);
  Result<std::unique_ptr<SealedFile>> temporary_file() const;
  /// Returns the windows of these entries, which must be appended to the file next.
  FeatureWindows assign_places(std::span<const std::size_t> entries);
  SecretBytes secret_for(const FeatureWindows& windows) const;
  std::optional<PackedRows> read_windows(RecordCursor& cursor, const FeatureWindows& windows) const;
  Result<PackedRows> read_entry(std::size_t entry) const;
  /// Reads the whole file, so that damage does not show later with one patient's batch.
  bool holds_all(const std::vector<FeatureWindows>& passes);
  /// Pads with other windows of the hospital, so that padding takes as long as notes do. Their rows
  /// follow those of `pass`.
  Result<PackedRows> compute(FeatureWindows pass, const FeatureWindows& padding);
  Status append(const FeatureWindows& pass, std::span<std::uint16_t> rows);
  Status write_passes(const std::vector<FeatureWindows>& passes, const FeatureWindows& padding,
                      RecordCursor earlier, const Watcher& watcher);
  /// Keeps as many of these entries in memory as the limit allows.
  Status load(const std::vector<std::size_t>& entries);

  FeatureSource source_;
  std::size_t width_;
  Hash256 lora_, origin_;
  std::size_t pass_tokens_;
  std::uint64_t end_, computed_bytes_ = 0;
  std::vector<Entry> entries_;
  std::unique_ptr<SealedFile> file_;
  SeededSequence padding_choice_{1, "padding of the features"};
  Status failure_;  ///< After a failed write, nothing more can be appended.
};

}  // namespace hippocrypt::federation
