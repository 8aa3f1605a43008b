#include "app/hub/checksum.hpp"

#include <openssl/evp.h>

#include <array>
#include <fstream>
#include <memory>
#include <vector>

#include "base/bytes.hpp"

namespace hippocrypt::app {

Result<bool> matches_hub_file(const HubClient& client, const std::filesystem::path& path,
                              const HubFile& file) {
  std::error_code failure;
  if (std::filesystem::file_size(path, failure) != file.bytes || failure) return false;
  const bool is_git_object = file.hash.size() == 40;
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> hash{EVP_MD_CTX_new(),
                                                                     EVP_MD_CTX_free};
  HIPPOCRYPT_CHECK(hash != nullptr);
  if (EVP_DigestInit_ex(hash.get(), is_git_object ? EVP_sha1() : EVP_sha256(), nullptr) != 1) {
    return Error{Errc::io, "OpenSSL refuses to compute the checksum of " + file.name +
                               "; allow SHA-1 and SHA-256 in its configuration"};
  }
  const auto add = [&hash](const char* data, std::size_t size) {
    HIPPOCRYPT_CHECK(EVP_DigestUpdate(hash.get(), data, size) == 1);
  };
  // Git hashes this header, with its terminating zero, before the content.
  const std::string header = "blob " + std::to_string(file.bytes);
  if (is_git_object) add(header.c_str(), header.size() + 1);
  std::ifstream in{path, std::ios::binary};
  std::vector<char> piece(std::size_t{1} << 20);
  while (in) {
    HIPPOCRYPT_TRY_VOID(client.pause(0));
    in.read(piece.data(), static_cast<std::streamsize>(piece.size()));
    add(piece.data(), static_cast<std::size_t>(in.gcount()));
  }
  if (!in.eof()) return Error{Errc::io, path.string() + ": cannot read; check its permissions"};
  std::array<std::uint8_t, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  HIPPOCRYPT_CHECK(EVP_DigestFinal_ex(hash.get(), digest.data(), &size) == 1);
  return to_hex(ByteView{digest.data(), size}) == file.hash;
}

}  // namespace hippocrypt::app
