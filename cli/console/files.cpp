#include "cli/console/files.hpp"

#include "base/file.hpp"
#include "base/ordered_json.hpp"

namespace hippocrypt::cli {

Status delete_path(const std::filesystem::path& path) {
  std::error_code failure;
  std::filesystem::remove_all(path, failure);
  if (!failure) return {};
  return Error{Errc::io, path.string() + ": cannot be deleted: " + failure.message()};
}

Json stored_json(const std::filesystem::path& file) {
  const auto text = read_text_file(file, std::size_t{16} << 20);
  if (!text) return nullptr;
  Json value = parse_ordered_json(*text, 32);
  if (!value.is_object()) return nullptr;
  return value;
}

Status store_json(const std::filesystem::path& file, const Json& value) {
  return write_file_atomically(file, as_bytes(json_line(value) + '\n'), Readers::owner);
}

void for_each_piece(std::istream& in, const std::function<bool(std::string_view)>& take) {
  std::string piece(std::size_t{1} << 16, '\0');
  while (in.read(piece.data(), static_cast<std::streamsize>(piece.size())).gcount() > 0) {
    if (!take({piece.data(), static_cast<std::size_t>(in.gcount())})) return;
  }
}

}  // namespace hippocrypt::cli
