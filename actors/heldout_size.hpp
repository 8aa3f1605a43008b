#pragma once
// What a hospital's held-out loss is measured on. It is private, and has no encoding.

#include <cstddef>
#include <map>
#include <string>

namespace hippocrypt::actors {

struct HeldoutSize {
  std::string hospital;
  std::size_t sequences = 0;  ///< notes, or the windows of a task
  std::size_t learned_tokens = 0;
};
using HeldoutSizes = std::map<std::string, HeldoutSize>;  ///< by hospital

}  // namespace hippocrypt::actors
