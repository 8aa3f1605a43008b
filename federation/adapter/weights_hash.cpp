#include "federation/adapter/weights_hash.hpp"

#include <fstream>
#include <functional>
#include <map>
#include <mutex>
#include <tuple>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/sha256.hpp"
#include "model/files/gguf/own_metadata.hpp"

namespace hippocrypt::federation {
namespace {

constexpr const char* stated_weights_file = "adapter_model.safetensors";

Result<Hash256> hash_of_weights_file(const std::filesystem::path& file) {
  std::ifstream in{file, std::ios::binary};
  Sha256 hash;
  std::string piece(std::size_t{1} << 20, '\0');
  while (in.read(piece.data(), static_cast<std::streamsize>(piece.size())) || in.gcount() > 0)
    hash.add(as_bytes(std::string_view{piece}.substr(0, static_cast<std::size_t>(in.gcount()))));
  if (!in.eof()) return Error{Errc::io, file.string() + ": cannot be read"};
  return hash.finish();
}

/// A run asks several times for the statement of its base model, which may have many gigabytes.
Result<Hash256> remembered_hash_of(const std::filesystem::path& file) {
  using Version = std::tuple<std::string, std::uintmax_t, std::filesystem::file_time_type>;
  static std::mutex mutex;
  static std::map<Version, Hash256> known;
  std::error_code ignored;
  const Version version{std::filesystem::canonical(file, ignored).string(),
                        std::filesystem::file_size(file, ignored),
                        std::filesystem::last_write_time(file, ignored)};
  const std::lock_guard lock{mutex};
  if (!known.contains(version)) {
    HIPPOCRYPT_TRY(const Hash256 hash, hash_of_weights_file(file));
    known.emplace(version, hash);
  }
  return known.at(version);
}

bool holds_model_weights(const std::filesystem::path& file) {
  const std::string name = file.filename().string();
  // A merged GGUF file has a statement of its own, so it may be moved out of the folder.
  if (name.ends_with(".gguf")) return model::own_gguf_text(file, model::gguf_record_key).empty();
  return name != stated_weights_file &&
         (name.ends_with(".safetensors") || name.starts_with("pytorch_model"));
}

}  // namespace

Result<std::string> hash_of_adapter(const std::filesystem::path& folder) {
  if (!is_there(folder / stated_weights_file)) return std::string{};
  HIPPOCRYPT_TRY(const Hash256 hash, hash_of_weights_file(folder / stated_weights_file));
  return to_hex(hash);
}

Result<std::string> hash_of_model(const std::filesystem::path& folder) {
  auto files = folder_entries(folder);
  std::erase_if(files, std::not_fn(holds_model_weights));
  if (files.empty()) return std::string{};
  Sha256 all;
  for (const auto& file : files) {
    HIPPOCRYPT_TRY(const Hash256 hash, remembered_hash_of(file));
    all.add(hash);
  }
  return to_hex(all.finish());
}

}  // namespace hippocrypt::federation
