#pragma once
// Takes the compression off a file, and tells what is inside.

#include <cstdint>
#include <string>
#include <string_view>

#include "task/notes/reading/input_file.hpp"

namespace hippocrypt::notes {

struct Unwrapped {
  enum class Content : std::uint8_t { text, workbook, archive };

  InputFile file;
  Content content = Content::text;
  std::string container = {};  ///< as in NoteFileReport
  bool is_compressed = false;
  std::uint64_t declared_bytes = 0;  ///< of the entries of a zip or a workbook
};

/// Errors: those of ByteStream::read; unsupported (a PDF or the like, see foreign_formats.hpp).
Result<Unwrapped> unwrap(const InputFile& file);

/// Returns a file's name without endings such as ".gz", ".zip" and ".tar.gz".
std::string_view without_container_endings(std::string_view name);

}  // namespace hippocrypt::notes
