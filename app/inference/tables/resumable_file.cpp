#include "app/inference/tables/resumable_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <nlohmann/json.hpp>

#include "base/sha256.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* table_log_format = "hippocrypt-table-progress";
constexpr int table_log_version = 1;

Error table_file_error(const std::filesystem::path& path, const char* verb) {
  return {Errc::io, fmt::format("{}: cannot {}: {}", path.string(), verb, std::strerror(errno))};
}

/// Returns null for a line that is cut off, overlong or no JSON object.
nlohmann::json read_table_log_line(std::istream& log) {
  std::string line(4096, '\0');
  if (!log.getline(line.data(), static_cast<std::streamsize>(line.size())) || log.eof()) return {};
  auto object = nlohmann::json::parse(line.c_str(), nullptr, false);
  return object.is_object() ? object : nlohmann::json{};
}

/// Returns an empty text if the stream ends before `size` bytes.
std::string hash_of_next_bytes(std::istream& in, std::uint64_t size) {
  Sha256 hash;
  for (std::string part; size > 0; size -= part.size()) {
    part.resize(std::min<std::uint64_t>(size, std::uint64_t{1} << 16));
    if (!in.read(part.data(), static_cast<std::streamsize>(part.size()))) return {};
    hash.add(as_bytes(part));
  }
  return to_hex(hash.finish());
}

bool has_any_bytes(const std::filesystem::path& path) {
  std::error_code failure;
  return std::filesystem::file_size(path, failure) > 0 && !failure;
}

}  // namespace

bool lies_within(const std::filesystem::path& path, const std::filesystem::path& place) {
  std::error_code failure;
  const auto outer =
      std::filesystem::weakly_canonical(std::filesystem::absolute(place, failure), failure);
  const auto inner =
      std::filesystem::weakly_canonical(std::filesystem::absolute(path, failure), failure);
  return !outer.empty() && std::ranges::mismatch(outer, inner).in1 == outer.end();
}

ResumableFile::ResumableFile(const Options& options) : path_{options.path} {
  // In a folder of notes, visible files would be read as notes when the command continues.
  const bool is_hidden = std::ranges::any_of(
      options.inputs, [this](const auto& input) { return lies_within(path_, input); });
  const std::string name = (is_hidden ? "." : "") + path_.filename().string();
  partial_path_ = path_.parent_path() / (name + ".partial");
  log_path_ = path_.parent_path() / (name + ".progress");
}

ResumableFile::~ResumableFile() {
  if (!owns_files_ || !counts_.empty()) return;
  ::unlink(partial_path_.c_str());
  ::unlink(log_path_.c_str());
}

Result<std::unique_ptr<ResumableFile>> ResumableFile::open(const Options& options) {
  std::unique_ptr<ResumableFile> file{new ResumableFile{options}};
  std::error_code failure;
  if (!options.path.has_filename() || std::filesystem::is_directory(options.path, failure)) {
    return Error{Errc::io, options.path.string() + ": is a folder; name a file with --output"};
  }
  for (const std::filesystem::path& input : options.inputs) {
    if (!std::filesystem::equivalent(input, file->partial_path_, failure) &&
        !std::filesystem::equivalent(input, file->log_path_, failure)) {
      continue;
    }
    return Error{Errc::invalid_config,
                 input.string() +
                     " is an input of this command and would be overwritten; write to another "
                     "path with --output"};
  }
  // If this fails, creating the first file says why.
  std::filesystem::create_directories(options.path.parent_path(), failure);
  HIPPOCRYPT_TRY_VOID(file->lock());
  HIPPOCRYPT_TRY_VOID(file->resume(options));
  return file;
}

/// A table quotes notes, so only its owner can read it, unless an earlier one has a group that can.
Status ResumableFile::open_side_file(const std::filesystem::path& path,
                                     std::optional<Descriptor>& file) const {
  struct stat earlier {};
  const bool has_earlier = ::stat(path_.c_str(), &earlier) == 0;
  const mode_t mode = has_earlier ? (earlier.st_mode & 0660U) | 0600U : 0600U;
  file.emplace(::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, mode));
  return file->get() >= 0 ? Status{} : table_file_error(path, "create");
}

Status ResumableFile::lock() {
  HIPPOCRYPT_TRY_VOID(open_side_file(log_path_, log_));
  // Some network file systems have no locks, which is no reason to write nothing.
  const bool is_held = ::flock(log_->get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
  struct stat own {};
  // A file without a name was removed by a process that has just finished.
  if (!is_held && ::fstat(log_->get(), &own) == 0 && own.st_nlink > 0) return {};
  return Error{Errc::unavailable,
               fmt::format("another command is writing {}; wait for it, or write to another path "
                           "with --output",
                           path_.string())};
}

void ResumableFile::replay(std::istream& log) {
  std::ifstream pieces{partial_path_, std::ios::binary};
  const auto is_count = [](const nlohmann::json& value) { return value.is_number_unsigned(); };
  for (auto line = read_table_log_line(log); !line.is_null(); line = read_table_log_line(log)) {
    const nlohmann::json &size = line["bytes"], &counts = line["counts"];
    if (!is_count(size) || !counts.is_object()) return;
    if (!std::all_of(counts.begin(), counts.end(), is_count)) return;
    const std::string hash = hash_of_next_bytes(pieces, size.get<std::uint64_t>());
    if (hash.empty() || line["sha256"] != hash) return;
    partial_end_ += size.get<std::uint64_t>();
    log_end_ = static_cast<std::uint64_t>(log.tellg());
    counts_ = counts.get<Counts>();
  }
}

Status ResumableFile::resume(const Options& options) {
  const auto refuse = [this](Errc code, const std::string& cause, const char* remedy) {
    if (!has_any_bytes(log_path_)) ::unlink(log_path_.c_str());
    return Error{code, fmt::format("{} {}; {}, or discard it with --restart",
                                   partial_path_.string(), cause, remedy)};
  };
  std::ifstream log{log_path_, std::ios::binary};
  if (!options.restart && (has_any_bytes(log_path_) || has_any_bytes(partial_path_))) {
    nlohmann::json header = read_table_log_line(log);
    if (header["format"] != table_log_format || !header["sources"].is_object()) {
      return refuse(Errc::mismatch,
                    fmt::format("cannot be continued, as {} is missing or is another file",
                                log_path_.string()),
                    "write to another path with --output");
    }
    if (header["version"] != table_log_version) {
      return refuse(Errc::unsupported, "was begun by another release", "continue it with that");
    }
    replay(log);
    for (const auto& [what, digest] : options.sources) {
      if (counts_.empty() || header["sources"][what] == digest) continue;
      if (!options.scope.empty() && header["scope"] == options.scope) {
        log_end_ = partial_end_ = 0;
        counts_.clear();
        break;
      }
      return refuse(Errc::mismatch, "is an unfinished table that was begun with " + what,
                    "repeat the earlier command to continue it");
    }
  }
  owns_files_ = true;
  HIPPOCRYPT_TRY_VOID(open_side_file(partial_path_, partial_));
  if (::ftruncate(log_->get(), static_cast<off_t>(log_end_)) != 0 ||
      ::ftruncate(partial_->get(), static_cast<off_t>(partial_end_)) != 0) {
    return table_file_error(partial_path_, "shorten");
  }
  if (log_end_ > 0) return {};
  const nlohmann::json header{{"format", table_log_format},
                              {"version", table_log_version},
                              {"sources", options.sources},
                              {"scope", options.scope}};
  if (write_all(log_->get(), as_bytes(header.dump() + '\n'))) return {};
  return table_file_error(log_path_, "write");
}

Status ResumableFile::append(std::string_view piece, const Counts& counts) {
  if (!write_all(partial_->get(), as_bytes(piece))) return table_file_error(partial_path_, "write");
  const nlohmann::json line{
      {"bytes", piece.size()}, {"sha256", to_hex(sha256(as_bytes(piece)))}, {"counts", counts}};
  if (!write_all(log_->get(), as_bytes(line.dump() + '\n'))) {
    return table_file_error(log_path_, "write");
  }
  counts_ = counts;
  return {};
}

Status ResumableFile::finish() {
  if (::fsync(partial_->get()) != 0) return table_file_error(partial_path_, "sync");
  if (::rename(partial_path_.c_str(), path_.c_str()) != 0) {
    return table_file_error(path_, "replace");
  }
  owns_files_ = false;
  ::unlink(log_path_.c_str());
  const auto folder = std::filesystem::absolute(path_).parent_path();
  return sync_folder(folder) ? Status{} : table_file_error(folder, "sync");
}

}  // namespace hippocrypt::app
