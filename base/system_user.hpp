#pragma once
// Looks up the user who runs this process.

#include <pwd.h>
#include <unistd.h>

#include <array>
#include <string>

namespace hippocrypt {

struct SystemUser {
  std::string name = {}, home = "/";
};

/// Returns the defaults for a user whom the system does not list, as in many containers.
inline SystemUser system_user() {
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> strings{};
  ::getpwuid_r(::getuid(), &entry, strings.data(), strings.size(), &found);
  return found != nullptr ? SystemUser{found->pw_name, found->pw_dir} : SystemUser{};
}

}  // namespace hippocrypt
