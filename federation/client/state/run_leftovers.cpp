#include "federation/client/state/run_leftovers.hpp"

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "federation/client/features/feature_store.hpp"
#include "federation/client/inputs/input_files.hpp"
#include "federation/client/state/best_model.hpp"
#include "federation/client/state/stored_shares.hpp"

namespace hippocrypt::federation {
namespace {

/// It has a file with the name of each cached one, which holds the path of the cache.
std::filesystem::path cache_list(const std::filesystem::path& folder) { return folder / "cached"; }

}  // namespace

Status note_cached_inputs(const std::filesystem::path& folder, const std::filesystem::path& path) {
  std::error_code ignored;
  const std::string place = std::filesystem::absolute(path, ignored).parent_path().string();
  return write_file_atomically(cache_list(folder) / path.filename(), as_bytes(place));
}

void delete_cached_inputs(const std::filesystem::path& folder) {
  remove_features(folder);
  std::error_code ignored;  // A file that stays is encrypted, and only takes space.
  for (const auto& entry : folder_entries(cache_list(folder))) {
    const auto cache = read_text_file(entry, 1U << 16);
    if (!cache || entry.filename().string().find(".states") == std::string::npos) continue;
    const std::filesystem::path path = *cache / entry.filename();
    if (!FileLock::is_held(path / input_lock_file)) std::filesystem::remove_all(path, ignored);
  }
  std::filesystem::remove_all(cache_list(folder), ignored);
}

void delete_step_files(const std::filesystem::path& folder) {
  delete_cached_inputs(folder);
  destroy_shares(folder, UINT32_MAX);
}

void delete_leftovers(const std::filesystem::path& run_folder) {
  for (const auto& folder : folder_entries(run_folder / "hospitals")) delete_step_files(folder);
  static_cast<void>(remove_file(run_folder / best_model_file));  // A file that stays does no harm.
}

}  // namespace hippocrypt::federation
