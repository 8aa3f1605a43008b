#include "federation/client/state/checkpoint_store.hpp"

#include <fmt/format.h>

#include "base/file.hpp"
#include "base/folder_entries.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::string_view prefix = "step_";
constexpr std::string_view suffix = ".ckpt";
constexpr std::size_t digits = 12;  // so that the order of names is that of steps

std::string name_of(std::uint64_t step) {
  return fmt::format("{}{:0{}}{}", prefix, step, digits, suffix);
}

bool is_checkpoint(const std::string& name) {
  return name.size() == prefix.size() + digits + suffix.size() && name.starts_with(prefix) &&
         name.ends_with(suffix);
}

}  // namespace

Result<Checkpoint> load_checkpoint(const std::filesystem::path& file) {
  HIPPOCRYPT_TRY(const Bytes bytes, read_file(file, max_checkpoint_bytes));
  return decode_checkpoint(bytes, file.string());
}

std::vector<std::filesystem::path> CheckpointStore::files() const {
  auto found = folder_entries(folder_);
  std::erase_if(found, [](const auto& path) { return !is_checkpoint(path.filename().string()); });
  return found;
}

Status CheckpointStore::save(const Checkpoint& checkpoint) const {
  HIPPOCRYPT_TRY_VOID(
      write_file_atomically(folder_ / name_of(checkpoint.steps_done), encode(checkpoint)));
  const auto found = files();
  for (std::size_t i = 0; i + kept_ < found.size(); ++i) {
    std::error_code ignored;  // one too many does no harm
    std::filesystem::remove(found[i], ignored);
  }
  return {};
}

Result<Checkpoint> CheckpointStore::load_latest() const {
  const auto found = files();
  if (found.empty()) {
    return Error{Errc::not_found, folder_.string() + ": holds no checkpoint to continue from"};
  }
  return load_checkpoint(found.back());
}

}  // namespace hippocrypt::federation
