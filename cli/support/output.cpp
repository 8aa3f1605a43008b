#include "cli/support/output.hpp"

#include <poll.h>
#include <unistd.h>

#include <iostream>

namespace hippocrypt::cli {
namespace {

constexpr int indent = 2;

bool is_control(char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }

}  // namespace

ExitCode report_error(std::ostream& err, const Error& error) {
  std::string line = error.detail.empty() ? std::string{to_string(error.code)} : error.detail;
  for (char& c : line)
    if (is_control(c)) c = c == '\n' ? ' ' : '?';
  err << "error: " << line << '\n' << std::flush;
  return exit_code(error.code);
}

bool is_reader_gone() {
  pollfd out{STDOUT_FILENO, POLLOUT, 0};
  return ::poll(&out, 1, 0) > 0 && (out.revents & POLLERR) != 0;
}

void print_json(std::ostream& out, const nlohmann::ordered_json& value) {
  out << value.dump(indent, ' ', false, nlohmann::ordered_json::error_handler_t::replace) << '\n';
}

void print_either(bool as_json, const nlohmann::ordered_json& json, const std::string& text) {
  if (as_json) return print_json(std::cout, json);
  std::cout << text;
}

std::string without_controls(std::string_view text) {
  std::string out{text};
  for (char& c : out) {
    if (is_control(c)) c = '?';
  }
  return out;
}

}  // namespace hippocrypt::cli
