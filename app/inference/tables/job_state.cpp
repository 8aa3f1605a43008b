#include "app/inference/tables/job_state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <nlohmann/json.hpp>

#include "base/file.hpp"
#include "base/format_version.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* job_state_format = "hippocrypt-job-state";
constexpr std::uint64_t job_state_version = 1;

/// Returns neither a list nor an object for a line that is missing, overlong or no JSON.
nlohmann::json read_job_state_line(std::istream& in) {
  std::array<char, 16384> line{};
  if (!in.getline(line.data(), line.size())) return {};
  return nlohmann::json::parse(line.data(), nullptr, false);
}

Error damaged_job_state(const std::filesystem::path& path) {
  return {Errc::malformed,
          path.string() +
              " is unreadable, damaged or not the state of a job; restore it, "
              "or delete this job's rows from the database and name a new --state"};
}

Result<nlohmann::json> read_job_state_header(std::istream& in, const std::filesystem::path& path) {
  nlohmann::json header = read_job_state_line(in);
  if (!header.is_object() || header["format"] != job_state_format ||
      !header["version"].is_number_unsigned())
    return damaged_job_state(path);
  HIPPOCRYPT_TRY_VOID(
      check_version(path.string(), header["version"].get<std::uint64_t>(), job_state_version));
  if (!header["notes"].is_number_unsigned() || !header["next_id"].is_number_unsigned() ||
      !header["partial"].is_string())
    return damaged_job_state(path);
  return header;
}

}  // namespace

Result<JobState> JobState::open(const std::filesystem::path& path, const std::string& table) {
  auto lock = FileLock::try_take(path.string() + ".lock");
  if (!lock && lock.error().code != Errc::unavailable) return lock.error();
  if (!lock)
    return Error{Errc::unavailable,
                 fmt::format("another job is using {}; wait for it", path.string())};
  JobState state{path, table, std::move(*lock)};
  HIPPOCRYPT_TRY_VOID(state.settle());
  if (is_there(path)) HIPPOCRYPT_TRY_VOID(state.read());
  return state;
}

Status JobState::settle() const {
  if (!is_there(next_path())) return {};
  std::ifstream in{next_path(), std::ios::binary};
  HIPPOCRYPT_TRY(const nlohmann::json header, read_job_state_header(in, next_path()));
  std::error_code failure;
  if (is_there(path_.parent_path() / header["partial"].get<std::string>())) {
    std::filesystem::remove(next_path(), failure);
  } else {
    std::filesystem::rename(next_path(), path_, failure);
  }
  if (!failure) return {};
  return Error{Errc::io, fmt::format("{}: cannot replace: {}", path_.string(), failure.message())};
}

Status JobState::read() {
  std::ifstream in{path_, std::ios::binary};
  HIPPOCRYPT_TRY(nlohmann::json header, read_job_state_header(in, path_));
  if (header["table"] != table_) {
    return Error{Errc::mismatch, path_.string() +
                                     " belongs to a job with another command or "
                                     "format; give each job its own --state"};
  }
  next_id = header["next_id"].get<std::uint64_t>();
  const auto is_text = [](const nlohmann::json& value) { return value.is_string(); };
  for (auto left = header["notes"].get<std::uint64_t>(); left > 0; --left) {
    const nlohmann::json line = read_job_state_line(in);
    if (!line.is_array() || line.size() != 5 || !std::all_of(line.begin(), line.end(), is_text))
      return damaged_job_state(path_);
    const auto text = [&line](std::size_t i) { return line[i].get<std::string>(); };
    ProcessedNote note{key_of(text(0), text(1)), {}, number_of({text(3), text(4)})};
    // Any other text is no note's digest, so the note counts as changed.
    const auto content = from_hex(text(2));
    if (content && content->size() == note.content.size())
      std::ranges::copy(*content, note.content.begin());
    notes.push_back(std::move(note));
  }
  std::ranges::sort(notes, {}, &ProcessedNote::key);
  stored_ = notes.size();
  return {};
}

ProcessedNote* JobState::find(const std::string& key) {
  const auto end = notes.begin() + static_cast<std::ptrdiff_t>(stored_);
  const auto found = std::ranges::lower_bound(notes.begin(), end, key, {}, &ProcessedNote::key);
  return found != end && found->key == key ? &*found : nullptr;
}

std::uint32_t JobState::number_of(JobMethod method) {
  const auto place = static_cast<std::size_t>(std::ranges::find(methods, method) - methods.begin());
  if (place == methods.size()) methods.push_back(std::move(method));
  return static_cast<std::uint32_t>(place);
}

Status JobState::commit(ResumableFile& table) {
  std::ranges::sort(notes, {}, &ProcessedNote::key);
  HIPPOCRYPT_TRY(AtomicFile file, AtomicFile::create(next_path(), Readers::owner));
  std::string text;
  const auto add = [&text](const nlohmann::json& line) {
    text.append(line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace))
        .push_back('\n');
  };
  // A relative path still holds once the job's folder has been moved.
  std::error_code failure;
  const auto partial = std::filesystem::relative(
      table.partial_path(), std::filesystem::absolute(path_).parent_path(), failure);
  if (failure) return Error{Errc::io, fmt::format("{}: {}", path_.string(), failure.message())};
  add({{"format", job_state_format},
       {"version", job_state_version},
       {"table", table_},
       {"notes", notes.size()},
       {"next_id", next_id},
       {"partial", partial.string()}});
  for (const auto& [key, content, method] : notes) {
    const std::size_t cut = key.find('\0');
    add({key.substr(0, cut), key.substr(cut + 1), to_hex(content), methods[method].digest,
         methods[method].model_version});
    if (text.size() < std::size_t{1} << 20) continue;
    HIPPOCRYPT_TRY_VOID(file.append(as_bytes(text)));
    text.clear();
  }
  HIPPOCRYPT_TRY_VOID(file.append(as_bytes(text)));
  HIPPOCRYPT_TRY_VOID(file.commit());
  Status finished = table.finish();
  HIPPOCRYPT_TRY_VOID(settle());
  return finished;
}

}  // namespace hippocrypt::app
