#include "federation/protocol/server/stored_pieces.hpp"

#include <memory>

#include "base/byte_reader.hpp"
#include "base/checksum.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"

namespace hippocrypt::protocol {
namespace {

SharedBytes without_checksum(const SharedBytes& file) {
  return {std::make_shared<SharedBytes>(file), file->first(file->size() - sizeof(Checksum))};
}

}  // namespace

bool StoredPieces::has(const std::string& name) const {
  return !folder_.empty() && is_there(folder_ / name);
}

SharedBytes StoredPieces::find(const std::string& name) const {
  if (folder_.empty()) return {};
  const auto file = map_file(folder_ / name, SIZE_MAX);
  if (!file || (*file)->size() < sizeof(Checksum) || (*file)->size() % sizeof(Checksum) != 0)
    return {};
  SharedBytes bytes = without_checksum(*file);
  const Checksum sum = checksum_of(*bytes);
  return same_bytes((*file)->last(sizeof sum), raw_bytes(sum)) ? bytes : SharedBytes{};
}

Result<SharedBytes> StoredPieces::keep(const std::string& name, SharedBytes bytes) const {
  if (folder_.empty()) return bytes;
  HIPPOCRYPT_TRY(auto file, AtomicFile::create(folder_ / name));
  HIPPOCRYPT_TRY_VOID(file.append(*bytes));
  const Checksum sum = checksum_of(*bytes);
  HIPPOCRYPT_TRY_VOID(file.append(raw_bytes(sum)));
  HIPPOCRYPT_TRY_VOID(file.commit());
  HIPPOCRYPT_TRY(const SharedBytes mapped, map_file(folder_ / name, SIZE_MAX));
  if (mapped->size() == bytes->size() + sizeof sum) return without_checksum(mapped);
  return Error{Errc::io,
               (folder_ / name).string() + " was replaced while it was opened; try again"};
}

void StoredPieces::remove_unfinished() const {
  std::error_code ignored;
  for (const std::filesystem::path& file : folder_entries(folder_)) {
    if (file.filename().string().find(".tmp.") != std::string::npos)
      std::filesystem::remove(file, ignored);
  }
}

}  // namespace hippocrypt::protocol
