#include "task/notes/reading/containers/unwrap.hpp"

#include <fmt/format.h>

#include "base/text.hpp"
#include "task/notes/reading/archive.hpp"
#include "task/notes/reading/containers/compression.hpp"
#include "task/notes/reading/containers/unpack_limits.hpp"
#include "task/notes/reading/foreign_formats.hpp"

namespace hippocrypt::notes {
namespace {

/// A web server may compress a compressed file again.
constexpr int max_compression_layers = 2;

void add_inner_container(std::string& containers, std::string_view inner) {
  containers =
      containers.empty() ? std::string{inner} : fmt::format("{} and {}", inner, containers);
}

/// Reads the names alone, which also refuses a bomb by its declared sizes.
Status inspect_zip(Unwrapped& zip) {
  if (!zip.file.size()) {
    HIPPOCRYPT_TRY(std::string bytes, zip.file.read_start(max_buffered_bytes + 1));
    if (bytes.size() > max_buffered_bytes) {
      return Error{Errc::limit_exceeded,
                   fmt::format("{}: more than the limit of {} bytes; unpack or split the file",
                               zip.file.name().string(), max_buffered_bytes)};
    }
    zip.file = InputFile::from_bytes(zip.file.name(), std::move(bytes));
  }
  zip.content = Unwrapped::Content::archive;
  HIPPOCRYPT_TRY(const auto reader, ArchiveReader::open(zip.file));
  while (true) {
    HIPPOCRYPT_TRY(const bool is_entry, reader->next());
    if (!is_entry) break;
    std::string name = lower(reader->entry().name);
    name.erase(0, name.find_first_not_of('/'));
    HIPPOCRYPT_TRY_VOID(refuse_zip_document(zip.file.name(), name));
    if (name == "xl/workbook.xml") zip.content = Unwrapped::Content::workbook;
    zip.declared_bytes += reader->entry().size;
  }
  if (zip.content == Unwrapped::Content::archive) add_inner_container(zip.container, "zip");
  return {};
}

}  // namespace

Result<Unwrapped> unwrap(const InputFile& file) {
  Unwrapped inner{file};
  HIPPOCRYPT_TRY(std::string start, file.read_start());
  for (int layer = 0; find_compression(start) != Compression::none; ++layer) {
    if (layer == max_compression_layers) {
      return Error{Errc::limit_exceeded,
                   file.name().string() + ": is compressed more than twice; unpack it"};
    }
    const Compression compression = find_compression(start);
    inner.file = layer == 0 ? decompressed(file, compression)
                            : decompressed(inner.file, compression, file.size().value_or(0));
    inner.is_compressed = true;
    add_inner_container(inner.container, to_string(compression));
    HIPPOCRYPT_TRY(start, inner.file.read_start());
  }
  const ArchiveKind kind = find_archive_kind(start);
  if (kind == ArchiveKind::zip) {
    HIPPOCRYPT_TRY_VOID(inspect_zip(inner));
  } else if (kind == ArchiveKind::tar) {
    inner.content = Unwrapped::Content::archive;
    add_inner_container(inner.container, "tar");
  } else {
    HIPPOCRYPT_TRY_VOID(refuse_binary(file.name(), start));
  }
  return inner;
}

std::string_view without_container_endings(std::string_view name) {
  for (const std::string_view ending : {".gz", ".gzip", ".zst", ".zstd", ".xz", ".bz2", ".zip",
                                        ".tar", ".tgz", ".tzst", ".txz", ".tbz2"}) {
    if (name.size() > ending.size() && lower(name.substr(name.size() - ending.size())) == ending) {
      name.remove_suffix(ending.size());
    }
  }
  return name;
}

}  // namespace hippocrypt::notes
