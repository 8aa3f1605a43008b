#pragma once
// Files that people take for note files. Each is refused with what it is and the way out.

#include <cstddef>
#include <filesystem>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

/// refuse_binary looks no further into a file.
inline constexpr std::size_t signature_bytes = 256;

bool is_picture(std::string_view first_bytes);

/// By the first bytes of the file. Errors: unsupported (an old spreadsheet, a PDF, a picture, a
/// database and the like).
Status refuse_binary(const std::filesystem::path& path, std::string_view first_bytes);

/// By the name of an entry of a zip, in small letters. Errors: unsupported (an office document).
Status refuse_zip_document(const std::filesystem::path& path, std::string_view entry_name);

/// By the first characters of a file that no reader knows. Errors: unsupported (a web page, XML,
/// RTF).
Status refuse_markup(const std::filesystem::path& path, std::string_view start);

/// By the first characters likewise. Errors: unsupported (annotations that must be converted).
Status refuse_annotations(const std::filesystem::path& path, std::string_view start);

}  // namespace hippocrypt::notes
