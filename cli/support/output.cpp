#include "cli/support/output.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "base/notice_stream.hpp"

namespace hippocrypt::cli {

ExitCode report_error(std::ostream& err, const Error& error) {
  std::string line = error.detail.empty() ? std::string{to_string(error.code)} : error.detail;
  std::replace(line.begin(), line.end(), '\n', ' ');
  send_error(error.code, without_controls(line), error.reason);
  err << "error: " << without_controls(line) << '\n' << std::flush;
  return exit_code(error.code);
}

bool is_reader_gone() {
  pollfd out{STDOUT_FILENO, POLLOUT, 0};
  return ::poll(&out, 1, 0) > 0 && (out.revents & POLLERR) != 0;
}

void print_result(nlohmann::ordered_json result) {
  for (const auto& notice : notices_json(recorded_notices())) result["notices"].push_back(notice);
  print_json(std::cout, result);
}

void print_either(bool as_json, const nlohmann::ordered_json& json, const std::string& text) {
  if (as_json) return print_result(json);
  std::cout << text;
}

}  // namespace hippocrypt::cli
