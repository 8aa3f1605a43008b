#include "cli/console/uploads.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <iterator>
#include <mutex>

#include <set>
#include "app/patients/console_files.hpp"
#include "app/settings/document.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/random.hpp"
#include "cli/console/files.hpp"
#include "federation/common/upload_marks.hpp"

namespace hippocrypt::cli {
namespace {

namespace fs = std::filesystem;
using app::upload_folder;

constexpr std::uint64_t most_upload_bytes = std::uint64_t{4} << 30;

std::mutex upload_mutex;  // guards the set and the names in the folder
/// Holds the names of deleted configurations. A process may be about to read one that was checked.
std::set<fs::path> retired_uploads;

bool is_uploaded_file(const fs::path& path) {
  std::error_code ignored;
  return fs::is_regular_file(fs::symlink_status(path, ignored)) && path.extension() != ".account" &&
         !path.filename().string().starts_with('.');
}

bool is_copy_of(const fs::path& file, const fs::path& received) {
  std::error_code ignored;
  if (!fs::is_regular_file(fs::symlink_status(file, ignored))) return false;
  std::ifstream a{file, std::ios::binary}, b{received, std::ios::binary};
  return a && b &&
         std::equal(std::istreambuf_iterator<char>{a}, {}, std::istreambuf_iterator<char>{b}, {});
}

/// Moves the received file to the first name that is free or has the same content.
Result<fs::path> name_upload(const fs::path& received, const fs::path& name) {
  const std::lock_guard lock{upload_mutex};
  const fs::path folder = received.parent_path();
  fs::path path = folder / name;
  std::error_code failure;
  const auto is_taken = [&] {
    return retired_uploads.contains(path) ||
           (fs::exists(fs::symlink_status(path, failure)) && !is_copy_of(path, received));
  };
  for (int i = 2; is_taken(); ++i) {
    path = folder / (name.stem().string() + '-' + std::to_string(i) + name.extension().string());
  }
  // A file that is there already may be the user's only one, so it never becomes an upload.
  if (is_there(path)) return path;
  HIPPOCRYPT_TRY_VOID(write_file_atomically(federation::upload_mark_of(path), {}));
  fs::rename(received, path, failure);
  if (!failure) return path;
  return Error{Errc::io, path.string() + ": cannot be written: " + failure.message()};
}

}  // namespace

std::string file_name_of(const std::string& name) {
  constexpr std::size_t most_bytes = 200;
  std::string own = name.substr(name.find_last_of("/\\") + 1);
  for (char& c : own) {
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) c = '-';
  }
  own.erase(0, std::min(own.find_first_not_of("-. "), own.size()));
  if (own.size() > most_bytes) own.erase(0, own.size() - most_bytes);
  // Not in the middle of a letter.
  while (!own.empty() && (static_cast<unsigned char>(own.front()) & 0xC0) == 0x80) own.erase(0, 1);
  return own;
}

Result<fs::path> store_upload(const std::string& name, net::HttpExchange& exchange) {
  const fs::path own = file_name_of(name);
  if (own.empty()) return Error{Errc::malformed, "the file has no name"};
  if (own.extension() == ".account") {
    return Error{
        Errc::malformed,
        "names that end in .account are reserved for privacy account markers; rename the file"};
  }
  HIPPOCRYPT_TRY_VOID(create_private_folder(upload_folder));
  app::record_console_folder();
  std::array<std::uint8_t, 8> unique{};
  SystemRandom{}.fill(unique);
  const fs::path received = fs::path{upload_folder} / (app::arriving_upload + to_hex(unique));
  HIPPOCRYPT_TRY(AtomicFile file, AtomicFile::create(received, Readers::owner));
  HIPPOCRYPT_TRY_VOID(exchange.read_body(
      most_upload_bytes, [&file](std::string_view piece) { return file.append(as_bytes(piece)); }));
  HIPPOCRYPT_TRY_VOID(file.commit());
  auto path = name_upload(received, own);
  HIPPOCRYPT_TRY_VOID(remove_file(received));
  return path;
}

std::vector<fs::path> list_uploads() {
  std::vector<fs::path> files = folder_entries(upload_folder);
  std::erase_if(files, [](const fs::path& path) { return !is_uploaded_file(path); });
  return files;
}

Status delete_upload(const std::string& name) {
  const fs::path path = fs::path{upload_folder} / name;
  const std::lock_guard lock{upload_mutex};
  if (path.filename() != name || !is_uploaded_file(path)) {
    return Error{Errc::not_found, "there is no upload '" + name + "'; reload the page"};
  }
  if (app::Document::load(path, {})) retired_uploads.insert(path);
  HIPPOCRYPT_TRY_VOID(delete_path(path));
  HIPPOCRYPT_TRY_VOID(remove_file(federation::upload_mark_of(path)));
  return delete_path(path.string() + ".account");
}

}  // namespace hippocrypt::cli
