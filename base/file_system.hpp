#pragma once
// What a folder's file system can and cannot do.

#include <filesystem>
#include <string>

namespace hippocrypt {

/// The network file system that `path`, or the nearest folder above it that is there, lies on, such
/// as "NFS"; empty: none. Locks between machines do not hold there in every set-up.
std::string network_file_system(const std::filesystem::path& path);

/// Returns whether that file system is one of those that only one machine can mount at a time.
bool is_known_local(const std::filesystem::path& path);

/// Gives a finished file its name, and replaces nothing: by a hard link, or where the file system
/// has none by a rename. What is left under the old name is removed. False with errno set (EEXIST:
/// there was something).
bool put_in_place(const std::filesystem::path& temporary, const std::filesystem::path& path);

}  // namespace hippocrypt
