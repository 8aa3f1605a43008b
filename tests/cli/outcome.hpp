#pragma once
// How a run of the program ended, and what it printed.

#include <string>

namespace hippocrypt::cli {

struct Outcome {
  int exit_code = -1;
  int signal = 0;  ///< what killed it; SIGALRM: it took more than a minute
  std::string out;
  std::string err;
};

inline bool contains(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

}  // namespace hippocrypt::cli
