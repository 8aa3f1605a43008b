#include "app/common/scratch_folder.hpp"

#include <stdlib.h>  // NOLINT(modernize-deprecated-headers): mkdtemp is POSIX

namespace hippocrypt::app {

Result<std::unique_ptr<ScratchFolder>> ScratchFolder::create(const std::string& purpose) {
  std::error_code failure;
  const std::filesystem::path place = std::filesystem::temp_directory_path(failure);
  if (failure) {
    return Error{Errc::io, "TMPDIR is not a folder for temporary files: " + failure.message()};
  }
  std::string pattern = (place / ("hippocrypt-" + purpose + ".XXXXXX")).string();
  if (::mkdtemp(pattern.data()) == nullptr) {
    return Error{Errc::io, pattern + ": cannot create a scratch folder; set TMPDIR"};
  }
  return std::unique_ptr<ScratchFolder>{new ScratchFolder{pattern}};
}

ScratchFolder::~ScratchFolder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

std::filesystem::path ScratchFolder::next() {
  auto path = path_ / std::to_string(++count_);
  std::error_code ignored;
  std::filesystem::create_directories(path, ignored);
  return path;
}

}  // namespace hippocrypt::app
