#include "app/study/carried_start.hpp"

#include <fmt/format.h>

#include <array>

#include "base/base64.hpp"
#include "base/file.hpp"
#include "base/sha256.hpp"
#include "federation/adapter/adapter_statement.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::array carried_start_files{"adapter_model.safetensors", "adapter_record.json",
                                         federation::adapter_statement_file, "adapter_config.json"};

/// Returns a name that differs for any other files.
std::string folder_name_of(const CarriedStart& start) {
  Sha256 hash;
  for (const auto& [name, text] : start) hash.add_field(as_bytes(name)).add_field(as_bytes(text));
  return fmt::format("{:.16}", to_hex(hash.finish()));
}

/// Writes only the files that an adapter has.
Status unpack_start(const CarriedStart& start, const std::filesystem::path& folder) {
  for (const char* name : carried_start_files) {
    const auto file = start.find(name);
    const auto bytes = file == start.end() ? std::nullopt : decode_base64(file->second);
    if (!bytes) {
      return Error{Errc::malformed,
                   "the start in the invitation is damaged; ask the coordinator for a new one"};
    }
    HIPPOCRYPT_TRY_VOID(write_file_atomically(folder / name, as_bytes(*bytes)));
  }
  return {};
}

}  // namespace

Result<CarriedStart> carry_start(const federation::FederationConfig& config) {
  CarriedStart files;
  if (config.adapter.start.empty()) return files;
  HIPPOCRYPT_TRY(const auto history, federation::read_statement(config.adapter.start));
  if (!history.runs.empty() || history.has_unknown_origin || history.public_runs.empty())
    return files;
  std::size_t room = most_carried_start_bytes;
  for (const char* name : carried_start_files) {
    const auto bytes = read_text_file(config.adapter.start / name, room);
    if (!bytes && bytes.error().code == Errc::limit_exceeded) return CarriedStart{};
    if (!bytes) return bytes.error();
    room -= bytes->size();
    files[name] = encode_base64_url(*bytes);
  }
  return files;
}

Result<ReviewedStart> ReviewedStart::unpack(const CarriedStart& files, const std::string& name) {
  ReviewedStart start;
  HIPPOCRYPT_TRY(start.scratch, ScratchFolder::create("start"));
  start.folder = start.scratch->next() / name;
  HIPPOCRYPT_TRY_VOID(unpack_start(files, start.folder));
  return start;
}

Result<std::filesystem::path> ReviewedStart::keep(const CarriedStart& files,
                                                  const std::filesystem::path& starts) const {
  const auto kept = std::filesystem::absolute(starts).lexically_normal() / folder_name_of(files) /
                    folder.filename();
  HIPPOCRYPT_TRY_VOID(unpack_start(files, kept));
  return kept;
}

}  // namespace hippocrypt::app
