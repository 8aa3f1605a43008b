#pragma once

#include <filesystem>

namespace hippocrypt {

/// Returns the folder that holds configs/ and data/. It is share/hippocrypt beside the folder of
/// the program or of the shared library, wherever that is.
std::filesystem::path shipped_folder();

}  // namespace hippocrypt
