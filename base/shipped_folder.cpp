#include "base/shipped_folder.hpp"

#include <dlfcn.h>
#include <link.h>

#include <array>
#include <climits>

namespace hippocrypt {
namespace {

/// Returns the folder of the file that holds this code: the shared library, or else the program.
std::filesystem::path folder_of_this_code() {
  static const char marker = 0;
  std::error_code error;
  Dl_info symbol{};
  void* object = nullptr;
  std::array<char, PATH_MAX> origin{};
  const bool is_library = ::dladdr1(&marker, &symbol, &object, RTLD_DL_LINKMAP) != 0 &&
                          *static_cast<const link_map*>(object)->l_name != '\0';
  // The loader made the origin absolute, so it holds after a change of the working directory.
  if (is_library && ::dlinfo(object, RTLD_DI_ORIGIN, origin.data()) == 0) {
    return std::filesystem::weakly_canonical(origin.data(), error);
  }
  return std::filesystem::read_symlink("/proc/self/exe", error).parent_path();
}

}  // namespace

std::filesystem::path shipped_folder() {
  std::error_code error;
  // In a build folder this is a link to the sources.
  return std::filesystem::weakly_canonical(
      folder_of_this_code().parent_path() / "share" / "hippocrypt", error);
}

}  // namespace hippocrypt
