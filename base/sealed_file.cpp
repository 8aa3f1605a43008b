#include "base/sealed_file.hpp"

#include <fcntl.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <array>
#include <cstring>

#include "base/aead.hpp"
#include "base/file.hpp"
#include "base/random.hpp"

namespace hippocrypt {
namespace {

using FileSalt = std::array<std::uint8_t, SealedFile::first_record>;

std::span<std::uint8_t> octets(std::span<std::byte> bytes) {
  return {reinterpret_cast<std::uint8_t*>(bytes.data()), bytes.size()};
}

std::array<std::uint8_t, 12> nonce_at(std::uint64_t place) {
  std::array<std::uint8_t, 12> nonce{};
  std::memcpy(nonce.data(), &place, sizeof place);
  return nonce;
}

/// Returns false with errno set.
bool read_at(int fd, std::uint64_t place, std::span<std::uint8_t> bytes) {
  while (!bytes.empty()) {
    errno = ENODATA;
    const ssize_t count = ::pread(fd, bytes.data(), bytes.size(), static_cast<off_t>(place));
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    place += static_cast<std::uint64_t>(count);
    bytes = bytes.subspan(static_cast<std::size_t>(count));
  }
  return true;
}

}  // namespace

Error SealedFile::failure(const char* verb) const {
  const std::string cause = std::generic_category().message(errno);
  return {Errc::io, std::string{"cannot "} + verb + " " + where_.string() + ": " + cause};
}

void SealedFile::derive_key(ByteView secret, ByteView salt) {
  key_ = SecretBytes(32);
  HIPPOCRYPT_CHECK(HMAC(EVP_sha256(), secret.data(), static_cast<int>(secret.size()), salt.data(),
                        salt.size(), key_.reveal().data(), nullptr) != nullptr);
}

Result<std::unique_ptr<SealedFile>> SealedFile::start(const std::filesystem::path& folder,
                                                      const std::filesystem::path& name,
                                                      ByteView secret) {
  static_cast<void>(create_private_folder(folder));  // Making the file fails too, and says why.
  std::string fresh = (folder / ".sealed-XXXXXX").string();
  const std::filesystem::path path = folder / name;
  std::unique_ptr<SealedFile> made{new SealedFile{::mkostemp(fresh.data(), O_CLOEXEC), path}};
  if (made->file_.get() < 0) return made->failure("write to");
  const int moved = name.empty() ? ::unlink(fresh.c_str()) : ::rename(fresh.c_str(), path.c_str());
  if (moved != 0) return made->failure("write to");
  FileSalt salt{};
  SystemRandom{}.fill(salt);
  if (!write_all(made->file_.get(), salt)) return made->failure("write to");
  made->derive_key(secret, salt);
  return made;
}

Result<std::unique_ptr<SealedFile>> SealedFile::create(const std::filesystem::path& path,
                                                       ByteView secret) {
  return start(path.parent_path(), path.filename(), secret);
}

Result<std::unique_ptr<SealedFile>> SealedFile::temporary(const std::filesystem::path& folder) {
  SecretBytes secret(32);
  SystemRandom{}.fill(secret.reveal());
  return start(folder, {}, secret.reveal());
}

Result<std::unique_ptr<SealedFile>> SealedFile::open(const std::filesystem::path& path,
                                                     ByteView secret) {
  std::unique_ptr<SealedFile> opened{
      new SealedFile{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK), path}};
  FileSalt salt{};
  const int fd = opened->file_.get();
  if (fd < 0 || !read_at(fd, 0, salt)) return opened->failure("read");
  opened->derive_key(secret, salt);
  return opened;
}

Result<std::uint64_t> SealedFile::append(std::span<std::byte> content) {
  const std::uint64_t place = std::exchange(end_, end_ + content.size() + tag_bytes);
  const Aead::Tag tag =
      Aead{Aead::Cipher::aes_256_gcm, key_.reveal(), nonce_at(place)}.seal(octets(content));
  if (write_all(file_.get(), octets(content)) && write_all(file_.get(), tag)) return place;
  return failure("write to");
}

Status SealedFile::read(std::uint64_t place, std::span<std::byte> content) const {
  Aead::Tag tag{};
  if (!read_at(file_.get(), place, octets(content)) ||
      !read_at(file_.get(), place + content.size(), tag)) {
    return failure("read");
  }
  if (Aead{Aead::Cipher::aes_256_gcm, key_.reveal(), nonce_at(place)}.open(octets(content), tag))
    return {};
  return Error{Errc::io, where_.string() + " no longer holds what was written; check the disk"};
}

}  // namespace hippocrypt
