#include "privacy/registry/tag_store.hpp"

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "privacy/registry/registry_file.hpp"

namespace hippocrypt::privacy {

std::vector<std::filesystem::path> TagStore::files() const {
  auto paths = folder_entries(folder_);
  std::erase_if(paths, [](const auto& path) { return path.extension() != ".tags"; });
  return paths;
}

Result<NoteTags> TagStore::keyed(const NoteTags& tags) const {
  const auto path = folder_ / "key";
  if (!is_there(path) && !files().empty()) {
    return Error{Errc::tampered, path.string() +
                                     " is missing, so notes that were used before cannot be "
                                     "recognised; restore it from a backup"};
  }
  HIPPOCRYPT_TRY(const auto key, HomeKey::load_or_create(path));
  return tags.keyed(key.derive("note tags"));
}

Result<FileLock> TagStore::lock() const {
  HIPPOCRYPT_TRY_VOID(create_private_folder(folder_));
  return FileLock::take(folder_ / "lock");
}

Status TagStore::add(const std::string& name, const NoteTags& tags) const {
  HIPPOCRYPT_TRY(const NoteTags own, keyed(tags));
  return add_tags(folder_ / (name + ".tags"), own);
}

bool TagStore::has(const std::string& name) const { return is_there(folder_ / (name + ".tags")); }

Result<std::vector<std::string>> TagStore::sharing(const NoteTags& tags) const {
  std::vector<std::string> names;
  const auto paths = files();
  if (paths.empty()) return names;
  HIPPOCRYPT_TRY(const NoteTags own, keyed(tags));
  for (const auto& path : paths) {
    HIPPOCRYPT_TRY(const NoteTags stored, read_tags(path));
    if (common_notes(own, stored) > 0) names.push_back(path.stem().string());
  }
  return names;
}

}  // namespace hippocrypt::privacy
