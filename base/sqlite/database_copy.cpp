#include "base/sqlite/database_copy.hpp"

#include <array>
#include <chrono>
#include <cstdlib>
#include <thread>

#include <fmt/core.h>

namespace hippocrypt {
namespace {

namespace fs = std::filesystem;

/// Names the database itself, its rollback journal, and its write-ahead log.
constexpr std::array file_endings{"", "-journal", "-wal"};

/// What changes when somebody writes to any of these files.
struct State {
  std::array<std::uintmax_t, file_endings.size()> sizes{};
  std::array<fs::file_time_type, file_endings.size()> times{};
  friend bool operator==(const State&, const State&) = default;

  static State of(const fs::path& database) {
    State state;
    std::size_t i = 0;
    for (const char* ending : file_endings) {
      const fs::path file = database.string() + ending;
      std::error_code missing;  // a database that was closed has no journal
      state.sizes.at(i) = fs::file_size(file, missing);
      state.times.at(i++) = fs::last_write_time(file, missing);
    }
    return state;
  }
};

std::error_code copy_one(const fs::path& from, const fs::path& to) {
  std::error_code failure;
  fs::copy_file(from, to, fs::copy_options::overwrite_existing, failure);
  // A read-only original makes a read-only copy.
  if (!failure) fs::permissions(to, fs::perms::owner_read | fs::perms::owner_write, failure);
  return failure;
}

std::error_code copy_database(const fs::path& from, const fs::path& to) {
  for (const std::string ending : file_endings) {
    std::error_code failure;
    fs::remove(to.string() + ending, failure);  // of an earlier try
    failure = copy_one(from.string() + ending, to.string() + ending);
    if (failure && (ending.empty() || failure != std::errc::no_such_file_or_directory))
      return failure;
  }
  return {};
}

}  // namespace

Result<std::shared_ptr<const DatabaseCopy>> DatabaseCopy::make(const fs::path& original) {
  constexpr int tries = 5;
  constexpr std::chrono::milliseconds pause{50};
  std::error_code failure;
  std::string folder = (fs::temp_directory_path(failure) / "hippocrypt-XXXXXX").string();
  if (failure || ::mkdtemp(folder.data()) == nullptr) {
    return Error{Errc::io, fmt::format("{} can only be read as a copy, and there is no temporary "
                                       "folder to write it to; set TMPDIR",
                                       original.string())};
  }
  std::shared_ptr<const DatabaseCopy> made{new DatabaseCopy{folder, original.filename()}};
  for (int i = 0; i < tries; ++i) {
    const State before = State::of(original);
    if (failure = copy_database(original, made->file()); failure) {
      const bool is_missing = failure == std::errc::no_such_file_or_directory;
      return Error{is_missing ? Errc::not_found : Errc::io,
                   fmt::format("{} cannot be read ({}); check the file's permissions and the space "
                               "in {}",
                               original.string(), failure.message(), folder)};
    }
    if (State::of(original) == before) return made;
    std::this_thread::sleep_for(pause);
  }
  return Error{Errc::unavailable, fmt::format("{} is being written to all the time; try again when "
                                              "the run is over",
                                              original.string())};
}

DatabaseCopy::~DatabaseCopy() {
  std::error_code ignored;
  fs::remove_all(folder_, ignored);
}

}  // namespace hippocrypt
