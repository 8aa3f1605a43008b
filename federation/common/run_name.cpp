#include "federation/common/run_name.hpp"

#include <fmt/chrono.h>
#include <re2/re2.h>
#include <chrono>

#include "base/folder_entries.hpp"
#include "base/plain_name.hpp"

namespace hippocrypt::federation {
namespace {

/// What a stamp is put behind.
std::string stem_of(const std::string& name) {
  constexpr std::size_t room = 20;  // the stamp, and a number of four digits
  return name.substr(0, max_plain_name_bytes - room);
}

}  // namespace

std::string name_of_new_run(const std::string& name) {
  const auto now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  return fmt::format("{}-{:%Y%m%dT%H%M%S}", stem_of(name), fmt::gmtime(now));
}

bool is_run_of(const std::string& run, const std::string& name) {
  if (run == name) return true;
  const std::string stem = stem_of(name);
  if (!run.starts_with(stem)) return false;
  // Two runs that began in the same second have a number too.
  static const RE2 stamp{"-[0-9]{8}T[0-9]{6}(-[0-9]+)?"};
  return RE2::FullMatch(run.substr(stem.size()), stamp);
}

std::optional<std::filesystem::path> newest_run_of(const std::filesystem::path& runs,
                                                   const std::string& name) {
  std::optional<std::filesystem::path> newest;
  for (const auto& run : folder_entries(runs)) {
    // The stamps sort by time.
    if (has_file(run, "run.json") && is_run_of(run.filename().string(), name)) newest = run;
  }
  return newest;
}

std::optional<std::filesystem::path> last_written_run(const std::filesystem::path& runs) {
  std::optional<std::filesystem::path> newest;
  std::filesystem::file_time_type when{};
  for (const auto& run : folder_entries(runs)) {
    std::error_code missing;
    const auto written = std::filesystem::last_write_time(run / "run.json", missing);
    if (missing || (newest && written <= when)) continue;
    newest = run;
    when = written;
  }
  return newest;
}

}  // namespace hippocrypt::federation
