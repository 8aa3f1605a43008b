#include "cli/support/output.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>

namespace hippocrypt::cli {

ExitCode report_error(std::ostream& err, const Error& error) {
  std::string line = error.detail.empty() ? std::string{to_string(error.code)} : error.detail;
  std::replace(line.begin(), line.end(), '\n', ' ');
  err << "error: " << without_controls(line) << '\n' << std::flush;
  return exit_code(error.code);
}

bool is_reader_gone() {
  pollfd out{STDOUT_FILENO, POLLOUT, 0};
  return ::poll(&out, 1, 0) > 0 && (out.revents & POLLERR) != 0;
}

void print_either(bool as_json, const nlohmann::ordered_json& json, const std::string& text) {
  if (as_json) return print_json(std::cout, json);
  std::cout << text;
}

}  // namespace hippocrypt::cli
