#include "cli/console/child.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fstream>
#include <utility>

#include <sys/file.h>
#include "base/descriptor.hpp"
#include "base/file.hpp"
#include "base/file_lock.hpp"
#include "base/notice_stream.hpp"
#include "base/text.hpp"
#include "cli/support/exit_codes.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::size_t most_said_bytes = std::size_t{1} << 20;
constexpr int notices_number = STDERR_FILENO + 1;

Error refused(const char* what, int error) {
  return {Errc::io, std::string{"the program could not be started again: "} + what + ": " +
                        std::strerror(error)};
}

/// Starts `command` with `files` as its standard input, output and error, and its notice stream.
Result<pid_t> spawn_with(std::vector<std::string> command,
                         const std::vector<std::string>& arguments,
                         const std::array<int, notices_number + 1>& files) {
  command.insert(command.end(), arguments.begin(), arguments.end());
  std::vector<char*> words;
  words.reserve(command.size() + 1);
  for (std::string& word : command) words.push_back(word.data());
  words.push_back(nullptr);
  std::string stream = std::string{notice_stream_variable} + '=' + std::to_string(notices_number);
  std::vector<char*> variables{stream.data()};
  for (char** own = environ; *own != nullptr; ++own) variables.push_back(*own);
  variables.push_back(nullptr);

  posix_spawn_file_actions_t actions{};
  ::posix_spawn_file_actions_init(&actions);
  int number = STDIN_FILENO;
  for (const int file : files) ::posix_spawn_file_actions_adddup2(&actions, file, number++);
  // A training must not keep the console's port.
  ::posix_spawn_file_actions_addclosefrom_np(&actions, number);

  posix_spawnattr_t attributes{};
  ::posix_spawnattr_init(&attributes);
  sigset_t signals;
  sigemptyset(&signals);
  ::posix_spawnattr_setsigmask(&attributes, &signals);
  sigaddset(&signals, SIGPIPE);
  ::posix_spawnattr_setsigdefault(&attributes, &signals);
  // A terminal's Ctrl-C is for the console, which holds it back.
  constexpr int flags = POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK;
  ::posix_spawnattr_setflags(&attributes, flags);

  pid_t process = 0;
  const int error =
      ::posix_spawn(&process, words.front(), &actions, &attributes, words.data(), variables.data());
  ::posix_spawn_file_actions_destroy(&actions);
  ::posix_spawnattr_destroy(&attributes);
  if (error != 0) return refused(words.front(), error);
  return process;
}

/// 0 to 255, or 128 and the signal that killed it, as shells have it.
int exit_code_of(int status) {
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

int wait_for(pid_t process) {
  int status = 0;
  while (::waitpid(process, &status, 0) < 0 && errno == EINTR) {
  }
  return exit_code_of(status);
}

/// Kills a process that nobody has waited for. It only reads, so nothing is lost.
struct ProcessGuard {
  pid_t process = 0;

  ~ProcessGuard() {
    if (process == 0) return;
    ::kill(process, SIGKILL);
    wait_for(process);
  }
};

/// Returns the last line of a file that may be long.
std::string last_line_of(const std::filesystem::path& path) {
  constexpr std::streamoff most_bytes = 8192;
  std::ifstream file{path, std::ios::binary | std::ios::ate};
  file.seekg(std::max<std::streamoff>(0, file.tellg() - most_bytes));
  const std::string end = read_rest(file, 2 * most_bytes).value_or("");
  std::string_view last;
  for (std::string_view rest = end; !rest.empty();) last = cut_at(rest, '\n');
  return std::string{last};
}

Json notices_in(int file) {
  std::string text(most_said_bytes, '\0');
  const ssize_t size = ::pread(file, text.data(), text.size(), 0);
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  Json found = Json::array();
  for (std::string_view rest = text; !rest.empty();) {
    found.push_back(Json::parse(cut_at(rest, '\n'), nullptr, false));
  }
  return found;
}

Errc code_of(int exit_code) {
  switch (exit_code) {
    case exit_usage:
    case exit_failure:
      return Errc::invalid_config;
    case exit_budget:
      return Errc::budget_exhausted;
    case exit_tampered:
      return Errc::tampered;
    case exit_interrupted:
      return Errc::cancelled;
    default:
      return Errc::io;
  }
}

Status outcome_of(int exit_code, const Json& notices) {
  if (exit_code == exit_ok) return {};
  for (const Json& line : notices) {
    if (text_in(line, "level") != "error") continue;
    // One exit code stands for both a wrong input and a failing machine.
    const bool is_io = text_in(line, "code") == to_string(Errc::io);
    return Error{is_io ? Errc::io : code_of(exit_code), text_in(line, "text"),
                 error_reason_named(text_in(line, "reason"))};
  }
  return Error{Errc::io, silent_failure(exit_code)};
}

}  // namespace

std::vector<std::string> own_command() {
  std::ifstream file{"/proc/self/cmdline", std::ios::binary};  // its size is said to be 0
  std::vector<std::string> words;
  for (std::string word; words.size() < 4 && std::getline(file, word, '\0');) words.push_back(word);
  const bool has_loader = words.size() == 4 && words[1] == "--library-path";
  // The link leads to this very program, even if an upgrade has replaced its file.
  return has_loader ? words : std::vector<std::string>{"/proc/self/exe"};
}

std::vector<std::string> sibling_command(const std::string& program) {
  std::vector<std::string> words = own_command();
  std::error_code ignored;  // Starting the program then names what is missing.
  if (words.size() == 1) words.back() = std::filesystem::read_symlink(words.back(), ignored);
  words.back() = std::filesystem::path{words.back()}.replace_filename(program);
  return words;
}

Status stream_of(const std::vector<std::string>& arguments, const net::HttpExchange& exchange,
                 const std::string& input, const std::function<Status(std::string_view)>& take,
                 Json* notices) {
  const Descriptor given{::memfd_create("input", MFD_CLOEXEC)};
  const bool is_given = given.get() >= 0 && write_all(given.get(), as_bytes(input)) &&
                        ::lseek(given.get(), 0, SEEK_SET) == 0;
  const Descriptor sent{::memfd_create("notices", MFD_CLOEXEC)};
  if (!is_given || sent.get() < 0) return refused("memfd_create", errno);
  std::array<int, 2> pipe{-1, -1};
  if (::pipe2(pipe.data(), O_CLOEXEC) != 0) return refused("pipe", errno);
  const Descriptor output{pipe[0]};
  ProcessGuard child;
  {  // The output ends only if this process has closed its own end of the pipe.
    const Descriptor end{pipe[1]};
    const Descriptor nothing{::open("/dev/null", O_WRONLY | O_CLOEXEC)};
    const std::array files{given.get(), end.get(), nothing.get(), sent.get()};
    HIPPOCRYPT_TRY(child.process, spawn_with(own_command(), arguments, files));
  }
  constexpr int moment_ms = 200;
  std::string piece(65536, '\0');
  while (exchange.is_open()) {
    pollfd file{output.get(), POLLIN, 0};
    if (::poll(&file, 1, moment_ms) <= 0) continue;
    const ssize_t size = ::read(output.get(), piece.data(), piece.size());
    if (size <= 0) {
      const int exit_code = wait_for(std::exchange(child.process, 0));
      const Json lines = notices_in(sent.get());
      if (notices != nullptr) *notices = lines;
      return outcome_of(exit_code, lines);
    }
    HIPPOCRYPT_TRY_VOID(take({piece.data(), static_cast<std::size_t>(size)}));
  }
  return Error{Errc::cancelled, "the console has ended"};
}

Result<pid_t> start_apart(const std::vector<std::string>& arguments,
                          const std::filesystem::path& log,
                          const std::vector<std::string>& program) {
  const Descriptor file{::open(log.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600)};
  if (file.get() < 0) {
    return Error{Errc::io, log.string() + ": cannot be written: " + std::strerror(errno)};
  }
  if (FileLock::is_held(log)) {
    return Error{Errc::unavailable, "this is already running; wait for it, or stop it"};
  }
  // The process inherits the lock with its standard output.
  ::flock(file.get(), LOCK_EX);
  if (::ftruncate(file.get(), 0) != 0) return refused(log.c_str(), errno);
  const Descriptor nothing{::open("/dev/null", O_RDONLY | O_CLOEXEC)};
  const auto beside = notices_file(log);
  const Descriptor notices{::open(beside.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)};
  if (notices.get() < 0) return refused(beside.c_str(), errno);
  return spawn_with(program, arguments, {nothing.get(), file.get(), file.get(), notices.get()});
}

std::optional<int> ended(pid_t process) {
  int status = 0;
  if (::waitpid(process, &status, WNOHANG) != process) return std::nullopt;
  return exit_code_of(status);
}

Json failure_beside(const std::filesystem::path& log) {
  Json last = Json::parse(last_line_of(notices_file(log)), nullptr, false);
  return text_in(last, "level") == "error" ? last : Json::object();
}

Json notices_beside(const std::filesystem::path& log) {
  constexpr std::size_t most_of_a_level = 50;
  Json warnings = Json::array(), others = Json::array();
  std::ifstream file{notices_file(log)};
  for (std::string line; std::getline(file, line);) {
    Json notice = Json::parse(line, nullptr, false);
    const std::string level = text_in(notice, "level");
    if (level == "info") {
      if (others.size() == most_of_a_level) others.erase(others.begin());
      others.push_back(std::move(notice));
    } else if (level == "warning" && warnings.size() < most_of_a_level &&
               std::count(warnings.begin(), warnings.end(), notice) == 0) {
      warnings.push_back(std::move(notice));
    }
  }
  warnings.insert(warnings.end(), others.begin(), others.end());
  return warnings;
}

std::string silent_failure(int exit_code) {
  return "the program ended without a message, with exit code " + std::to_string(exit_code) +
         "; it may have been killed";
}

}  // namespace hippocrypt::cli
