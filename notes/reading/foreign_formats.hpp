#pragma once
// Files that people take for note files. Each is refused with what it is and the way out.

#include <filesystem>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

/// By the first bytes of the file. Errors: unsupported (a spreadsheet, a Word document, a PDF, an
/// archive, a database and the like).
Status refuse_binary(const std::filesystem::path& path, std::string_view first_bytes);

/// By the first characters. Errors: unsupported (a web page, XML, RTF, a Git LFS pointer).
Status refuse_markup(const std::filesystem::path& path, std::string_view start);

}  // namespace hippocrypt::notes
