#pragma once
// A file of records, each encrypted and authenticated together with its place (AES-256-GCM).

#include <cstdint>
#include <filesystem>
#include <memory>
#include <span>
#include <utility>

#include "base/descriptor.hpp"
#include "base/secret.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// One thread appends; any number may read what has been appended. The file does not say where its
/// records begin, so readers must know their sizes.
class SealedFile {
 public:
  /// The file begins with a random salt, so that no two files have the same key.
  static constexpr std::uint64_t first_record = 32;
  /// What a record takes besides its content.
  static constexpr std::uint64_t tag_bytes = 16;

  /// Replaces the file at `path`; whoever has the old one open keeps it. Errors: io.
  static Result<std::unique_ptr<SealedFile>> create(const std::filesystem::path& path,
                                                    ByteView secret);
  /// Makes a file without a name whose key exists only in memory. Errors: io.
  static Result<std::unique_ptr<SealedFile>> temporary(const std::filesystem::path& folder);
  /// Opens a file for reading. A wrong secret shows at the first read. Errors: io.
  static Result<std::unique_ptr<SealedFile>> open(const std::filesystem::path& path,
                                                  ByteView secret);

  /// Returns the record's place. `content` is encrypted where it lies, and so is lost. Errors: io,
  /// after which nothing more may be appended.
  Result<std::uint64_t> append(std::span<std::byte> content);
  /// Reads a record of exactly this size. Errors: io (also for a record that was changed).
  Status read(std::uint64_t place, std::span<std::byte> content) const;

 private:
  SealedFile(int fd, std::filesystem::path where) : file_{fd}, where_{std::move(where)} {}
  static Result<std::unique_ptr<SealedFile>> start(const std::filesystem::path& folder,
                                                   const std::filesystem::path& name,
                                                   ByteView secret);
  void derive_key(ByteView secret, ByteView salt);
  Error failure(const char* verb) const;

  Descriptor file_;
  std::filesystem::path where_;
  SecretBytes key_;
  std::uint64_t end_ = first_record;
};

}  // namespace hippocrypt
