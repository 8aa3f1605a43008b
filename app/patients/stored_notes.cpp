#include "app/patients/stored_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "federation/common/run_record.hpp"
#include "inference/review/review_queue.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "records/runs/invocation.hpp"

namespace hippocrypt::app {
namespace {

/// A run keeps these at any depth, since comparisons and own models have folders inside it.
bool is_made_from_notes(const std::filesystem::path& file) {
  constexpr std::array names{"examples.json", "errors.jsonl", "report.html", "features.sealed"};
  return std::ranges::count(names, file.filename().string()) > 0;
}

void add_hidden_states(const StoredRun& run, const std::string& hospital,
                       std::set<std::filesystem::path>& files) {
  const auto config = config_of_run(run.folder, {});
  const auto cache = config && !config->training.cache.empty()
                         ? config->training.cache
                         : run.folder.parent_path() / federation::hidden_states_folder;
  for (const auto& file : folder_entries(cache)) {
    const std::string name = file.filename().string();
    if (name.starts_with(hospital + '-') && name.find(".states") != std::string::npos)
      files.insert(file);
  }
}

}  // namespace

std::vector<StoredRun> runs_of_hospital(const Withdrawal& withdrawal,
                                        const std::vector<std::filesystem::path>& places) {
  const auto internal = privacy::known_overlaps(withdrawal.home, withdrawal.hospital).internal_runs;
  std::vector<StoredRun> runs;
  for (const auto& place : places) {
    for (const auto& folder : folder_entries(place)) {
      const auto record = federation::load_run_record(folder);
      if (!record) continue;
      const auto is_own = [&withdrawal](const federation::HospitalRecord& one) {
        return one.name == withdrawal.hospital && !one.ledger.empty();
      };
      if (std::ranges::none_of(record->hospitals, is_own) &&
          std::ranges::count(internal, record->run) == 0)
        continue;
      runs.push_back({folder, federation::is_claimed(folder),
                      record->status != federation::RunStatus::finished,
                      !federation::is_private(*record) && record->rounds_planned > 0});
    }
  }
  return runs;
}

Result<Erasure> erase_stored_notes(const Withdrawal& withdrawal, const std::vector<StoredRun>& runs,
                                   std::vector<std::filesystem::path> queues) {
  std::set<std::filesystem::path> files;
  std::error_code failure;
  for (const StoredRun& run : runs) {
    for (std::filesystem::recursive_directory_iterator at{run.folder, failure}, end;
         !failure && at != end; at.increment(failure)) {
      if (is_made_from_notes(at->path())) files.insert(at->path());
      if (at->path().filename() == review_file_name) queues.push_back(at->path());
    }
    if (failure) {
      return Error{Errc::io, fmt::format("{} cannot be searched ({}); check its permissions, and "
                                         "run this command again",
                                         run.folder.string(), failure.message())};
    }
    add_hidden_states(run, withdrawal.hospital, files);
  }
  Erasure erased;
  for (const auto& file : files) {
    if (std::filesystem::remove_all(file, failure) > 0 && !failure) erased.files.push_back(file);
    if (!failure) continue;
    return Error{Errc::io, fmt::format("{} cannot be deleted ({}); check its permissions, and run "
                                       "this command again",
                                       file.string(), failure.message())};
  }
  std::ranges::copy(stores_of_hospital(withdrawal.home, withdrawal.hospital),
                    std::back_inserter(queues));
  std::set<std::filesystem::path> stores;  // Several runs share one.
  for (const auto& file : queues) {
    Result<ReviewQueue> opened = ReviewQueue::open(file);
    if (!opened && opened.error().code == Errc::not_found) continue;  // Its store was deleted.
    HIPPOCRYPT_TRY(ReviewQueue queue, std::move(opened));
    if (!stores.insert(queue.file()).second) continue;
    HIPPOCRYPT_TRY(const std::size_t cases, queue.erase_patients(withdrawal.patients));
    erased.review_cases += cases;
  }
  return erased;
}

}  // namespace hippocrypt::app
