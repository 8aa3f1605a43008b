#include "federation/client/backend/cache_file.hpp"

#include <algorithm>

#include "base/byte_reader.hpp"

namespace hippocrypt::federation {

Result<CacheFile> CacheFile::create(const std::filesystem::path& path, const SecretBytes& secret) {
  HIPPOCRYPT_TRY(auto file, SealedFile::create(path, secret.reveal()));
  return CacheFile{std::move(file)};
}

Result<CacheFile> CacheFile::temporary(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(auto file, SealedFile::temporary(folder));
  return CacheFile{std::move(file)};
}

Result<CacheFile> CacheFile::open(const std::filesystem::path& path, const SecretBytes& secret,
                                  Index known) {
  HIPPOCRYPT_TRY(auto file, SealedFile::open(path, secret.reveal()));
  return CacheFile{std::move(file), std::move(known)};
}

CacheFile::Index CacheFile::index_of_last(std::size_t count) const {
  HIPPOCRYPT_CHECK(count <= records());
  return {index_.end() - static_cast<std::ptrdiff_t>(count + 1), index_.end()};
}

Status CacheFile::verify_next(std::uint64_t bytes) {
  const auto content = std::make_unique_for_overwrite<std::byte[]>(bytes);
  return read_next(std::span{content.get(), bytes});
}

Status CacheFile::append_bytes(std::span<std::byte> content) {
  HIPPOCRYPT_TRY_VOID(failure_);
  if (const auto place = file_->append(content)) {
    index_.push_back(*place + content.size() + SealedFile::tag_bytes);
  } else {
    failure_ = place.error();
  }
  return failure_;
}

SecretBytes secret_of_sequences(Sha256& hash, std::span<const TokenSequence* const> sequences) {
  for (const TokenSequence* sequence : sequences) {
    hash.add_field(sequence->identity).add_field(raw_bytes(sequence->tokens));
  }
  Hash256 digest = hash.finish();
  SecretBytes secret(digest.size());
  std::copy(digest.begin(), digest.end(), secret.reveal().begin());
  secure_wipe(digest.data(), digest.size());
  return secret;
}

}  // namespace hippocrypt::federation
