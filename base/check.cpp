#include "hippocrypt/check.hpp"

#include <cstdio>
#include <cstdlib>

namespace hippocrypt {

void check_failed(const char* file, int line, const char* condition, const char* message) noexcept {
  std::fprintf(stderr, "%s:%d: check failed: %s %s\n", file, line, condition, message);
  std::abort();
}

void check_failed(const char* file, int line, const char* condition,
                  const std::string& message) noexcept {
  check_failed(file, line, condition, message.c_str());
}

}  // namespace hippocrypt
