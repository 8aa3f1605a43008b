#pragma once
// The store under a hospital's training caches: hidden states, features and inputs. It is a sealed
// file of numbered records, and a record gets its number only once it has been written or verified.
// So a cache finds damage when it opens, and not later with one patient's batch.
//
// The file does not say where its records begin. The key and their sizes are derived from all of
// the notes, so a file of other notes, or of another model, cannot be read.

#include <deque>

#include "base/sealed_file.hpp"
#include "federation/client/data/hospital_data.hpp"

namespace hippocrypt::federation {

/// One thread appends or verifies. At other times, any number may read. All errors are io.
class CacheFile {
 public:
  /// Holds where each record begins, and then where the last one ends.
  using Index = std::deque<std::uint64_t>;

  /// Replaces the file at `path`; whoever has the old one open keeps it.
  static Result<CacheFile> create(const std::filesystem::path& path, const SecretBytes& secret);
  /// Makes a file without a name whose key exists only in memory.
  static Result<CacheFile> temporary(const std::filesystem::path& folder);
  /// Opens a file that cannot be appended to, since a torn record's nonce would be used twice. It
  /// has no records until they are verified, except for those that `known` lists.
  static Result<CacheFile> open(const std::filesystem::path& path, const SecretBytes& secret,
                                Index known = {SealedFile::first_record});

  std::size_t records() const { return index_.size() - 1; }
  std::uint64_t bytes_of(std::size_t record) const {
    return index_.at(record + 1) - index_[record] - SealedFile::tag_bytes;
  }
  /// Returns the index with which open() gives only the last `count` records.
  Index index_of_last(std::size_t count) const;

  /// Verifies the next record of an opened file, which has the size of `values`, and reads it.
  template <class T>
  Status read_next(std::span<T> values) {
    HIPPOCRYPT_TRY_VOID(file_->read(index_.back(), std::as_writable_bytes(values)));
    index_.push_back(index_.back() + values.size_bytes() + SealedFile::tag_bytes);
    return {};
  }
  /// Does the same, and drops the content.
  Status verify_next(std::uint64_t bytes);
  /// Adds a record. `values` are encrypted where they lie, and so are lost. After a failure, such
  /// as a full disk, every further record fails too.
  template <class T>
  Status append(std::span<T> values) {
    return append_bytes(std::as_writable_bytes(values));
  }
  /// Adds a record without content, which still shows that everything before it was written.
  Status append_empty() { return append_bytes({}); }
  /// Reads a record, which must have the size of `values`.
  template <class T>
  Status read(std::size_t record, std::span<T> values) const {
    HIPPOCRYPT_CHECK(values.size_bytes() == bytes_of(record));
    return file_->read(index_[record], std::as_writable_bytes(values));
  }

 private:
  explicit CacheFile(std::unique_ptr<SealedFile> file, Index index = {SealedFile::first_record})
      : file_{std::move(file)}, index_{std::move(index)} {}
  Status append_bytes(std::span<std::byte> content);

  std::unique_ptr<SealedFile> file_;
  Index index_;
  Status failure_;
};

/// Writes the results of padding to a file that is dropped. Otherwise the pause after a micro-batch
/// would show a blind server how much of it was padding.
template <class T>
Status write_and_drop(const std::filesystem::path& folder, std::span<T> padding) {
  HIPPOCRYPT_TRY(CacheFile waste, CacheFile::temporary(folder));
  return waste.append(padding);
}

/// Adds the sequences to `hash`, and returns the key of a file that cannot be read without them.
SecretBytes secret_of_sequences(Sha256& hash, std::span<const TokenSequence* const> sequences);

}  // namespace hippocrypt::federation
