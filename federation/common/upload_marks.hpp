#pragma once
// Tells the web console's uploads from files of the user's in a folder of the same name.

#include <filesystem>

#include "base/file.hpp"

namespace hippocrypt::federation {

/// Returns the empty file that exists if `file` is an upload.
inline std::filesystem::path upload_mark_of(const std::filesystem::path& file) {
  const std::filesystem::path folder = std::filesystem::absolute(file).parent_path();
  return folder.parent_path() / ".uploads" / folder.filename() / file.filename();
}

/// Returns whether the file is missing from a folder of uploads.
inline bool is_missing_upload(const std::filesystem::path& file) {
  return file.has_filename() && !is_there(file) && is_there(upload_mark_of(file).parent_path());
}

inline constexpr const char* missing_upload_advice =
    "if a withdrawal has deleted this upload, upload the notes under this name again, without "
    "patients who have withdrawn, or end a stopped run with `hippocrypt finish`";

}  // namespace hippocrypt::federation
