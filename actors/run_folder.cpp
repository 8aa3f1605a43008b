#include "actors/run_folder.hpp"

#include <re2/re2.h>
#include <array>
#include <chrono>
#include <ctime>

#include "base/plain_name.hpp"
#include "federation/adapter/adapter_statement.hpp"

namespace hippocrypt::actors {

namespace {

/// What a stamp is put behind.
std::string stem_of(const std::string& name) {
  constexpr std::size_t room = 20;  // the stamp, and a number of four digits
  return name.substr(0, max_plain_name_bytes - room);
}

/// With a folder that is claimed, and the journal that was begun, or begins, with these settings.
/// Errors: those of claim_run and RunJournal::open.
Result<OpenRun> open_folder(const federation::FederationConfig& config,
                            const std::vector<federation::Setting>& settings,
                            const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(auto claim, federation::claim_run(folder));
  HIPPOCRYPT_TRY(auto journal, federation::RunJournal::open(folder, settings));
  return OpenRun{std::move(claim),
                 {folder, federation::start_record(config, config.hospitals, folder)},
                 std::make_shared<federation::RunJournal>(std::move(journal))};
}

}  // namespace

Result<OpenRun> open_run(const federation::FederationConfig& config,
                         const std::vector<federation::Setting>& settings,
                         const std::filesystem::path& runs,
                         const std::optional<std::filesystem::path>& resume, bool may_have_ended) {
  if (!resume) {
    HIPPOCRYPT_TRY(const auto folder, federation::create_run_folder(runs, config.run.name));
    return open_folder(config, settings, folder);
  }
  const auto folder = resume->has_filename() ? *resume : resume->parent_path();
  HIPPOCRYPT_TRY(const auto before, federation::load_run_record(folder));
  if (before.status == federation::RunStatus::finished && !may_have_ended) {
    return Error{Errc::mismatch, folder.string() + " has finished all its rounds; start a new run"};
  }
  HIPPOCRYPT_TRY(auto run, open_folder(config, settings, folder));
  run.result.record.rounds = before.rounds;
  run.result.record.seconds = before.seconds;
  return run;
}

Status keep_origin_of(const OpenRun& run, const std::filesystem::path& continues) {
  HIPPOCRYPT_TRY(const auto saved, run.journal->load());
  return saved ? Status{} : federation::keep_origin(run.result.run_folder, continues);
}

std::string name_of_new_run(const std::string& name) {
  const auto now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  std::tm utc{};
  ::gmtime_r(&now, &utc);
  std::array<char, 24> stamp{};
  const std::size_t size = std::strftime(stamp.data(), stamp.size(), "-%Y%m%dT%H%M%S", &utc);
  return stem_of(name) + std::string{stamp.data(), size};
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
  std::error_code failure;
  for (std::filesystem::directory_iterator run{runs, failure}, end; !failure && run != end;
       run.increment(failure)) {
    std::error_code ignored;
    const bool is_run = std::filesystem::is_regular_file(run->path() / "run.json", ignored) &&
                        is_run_of(run->path().filename().string(), name);
    // The stamps sort by time.
    if (is_run && (!newest || run->path().filename() > newest->filename())) newest = run->path();
  }
  return newest;
}

}  // namespace hippocrypt::actors
