#include "app/patients/stored_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "app/patients/console_files.hpp"
#include "app/records/runs/invocation.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "clinical/review/review_queue.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "federation/client/data/note_copies.hpp"

namespace hippocrypt::app {
namespace {

/// A run keeps these at any depth, since comparisons and own models have folders inside it.
bool is_made_from_notes(const std::filesystem::path& file) {
  constexpr std::array names{"examples.json", "errors.jsonl", "report.html", "features.sealed"};
  // A killed writer leaves the name with a temporary ending.
  const std::string name = file.filename().string();
  return std::ranges::contains(names, name.substr(0, name.find(".tmp.")));
}

Error refused(const std::filesystem::path& path, const char* action, const std::error_code& cause) {
  return {Errc::io, fmt::format("{} cannot be {} ({}); check its permissions, and run this command "
                                "again",
                                path.string(), action, cause.message())};
}

std::filesystem::path real_place(const std::filesystem::path& file) {
  std::error_code unreadable;
  const std::filesystem::path real = std::filesystem::weakly_canonical(file, unreadable);
  return unreadable ? file : real;
}

using CopyReadings = std::map<std::filesystem::path, notes::ReadOptions>;

/// Returns the program's copies of notes, each with the options of a run that has read it. A copy
/// that only other hospitals have read stays as it is, since the same ID is another person there.
CopyReadings concerned_copies(const WithdrawalScope& scope,
                              const std::set<std::filesystem::path>& consoles) {
  // A copy whose encoding no run names must still be searched for IDs.
  const notes::ReadOptions any_encoding{.is_of_earlier_run = true};
  CopyReadings copies;
  std::set<std::filesystem::path> of_others, folders;
  for (const KnownRun& run : scope.runs) {
    std::vector<federation::HospitalConfig> readers;
    if (const auto config = config_with_notes_of(run.folder)) readers = config->hospitals;
    readers.push_back({.name = run.about.hospital, .notes = run.about.notes});
    for (const federation::HospitalConfig& reader : readers) {
      for (const auto& copy : federation::note_copies_of(reader)) {
        if (!scope.names.contains(reader.name)) {
          of_others.insert(real_place(copy));
          continue;
        }
        auto& known = copies.try_emplace(real_place(copy), any_encoding).first->second;
        if (known.patient.empty() && reader.note_fields != notes::ReadOptions{})
          known = reader.note_fields;
      }
    }
    if (!run.folder.empty())
      folders.insert(run.folder.parent_path() / federation::note_copies_folder);
  }
  for (const auto& runs : scope.request.places)
    folders.insert(runs / federation::note_copies_folder);
  for (const auto& console : consoles) folders.insert(console / upload_folder);
  for (const auto& folder : folders) {
    for (const auto& file : folder_entries(folder)) {
      if (federation::is_note_copy(file) && !of_others.contains(real_place(file)))
        copies.try_emplace(real_place(file), any_encoding);
    }
  }
  return copies;
}

/// Collects the places first, because several runs may share one.
class Eraser {
 public:
  Eraser(const WithdrawalScope& scope, const privacy::RegistryFile& registry)
      : scope_{scope},
        registry_{registry},
        withdrawn_{registry.key, scope.ids(), scope.id_patterns} {}

  void add_queue(const std::filesystem::path& file) { queues_.push_back(file); }

  void add_queues_of(const std::string& hospital) {
    for (const auto& file : stores_of_hospital(scope_.request.home, hospital)) add_queue(file);
    const auto recorded = federation::recorded_queues(scope_.request.home, hospital);
    if (!recorded) return erased_.failures.push_back(recorded.error());
    for (const auto& file : *recorded) {
      if (is_there(file)) {
        add_queue(file);
      } else {
        erased_.queues_not_found.push_back(file);
      }
    }
  }

  void add_run(const KnownRun& run) {
    folders_.insert(run.folder);
    std::error_code failure;
    for (std::filesystem::recursive_directory_iterator at{run.folder, failure}, end;
         !failure && at != end; at.increment(failure)) {
      if (is_made_from_notes(at->path())) files_.insert(at->path());
      if (at->path().filename() == review_file_name) add_queue(at->path());
    }
    if (failure) erased_.failures.push_back(refused(run.folder, "searched", failure));
    add_hidden_states(run);
    // The copy may hold only what a ledger holds, or it would always look newer than the home.
    privacy::KeyedTags ids = scope_.ids();
    std::erase_if(ids, [this](std::uint64_t id) { return !privacy::has_tag(recorded_, id); });
    const Status kept = federation::keep_withdrawals(run.folder, registry_, std::move(ids));
    if (!kept) erased_.failures.push_back(kept.error());
  }

  Result<Erasure> erase() {
    HIPPOCRYPT_TRY(recorded_, privacy::withdrawn_anywhere(scope_.request.home));
    for (const KnownRun& run : scope_.runs) {
      if (!run.folder.empty() && scope_.concerns(run)) add_run(run);
    }
    erased_.run_folders = folders_.size();
    const std::set<std::filesystem::path> consoles = add_consoles();
    for (const auto& path : files_) delete_whole(path);
    for (const auto& [file, reading] : concerned_copies(scope_, consoles))
      erase_from_copy(file, reading);
    for (const auto& file : queues_) {
      const Status done = erase_from_queue(file);
      if (!done) erased_.failures.push_back(done.error());
    }
    erased_.queues = stores_.size();
    return std::move(erased_);
  }

 private:
  /// Returns their folders.
  std::set<std::filesystem::path> add_consoles() {
    const auto consoles = console_folders(scope_);
    if (!consoles) {
      erased_.failures.push_back(consoles.error());
      return {};
    }
    for (const auto& folder : *consoles) {
      files_.insert_range(console_files_to_delete(folder, scope_, withdrawn_));
      if (has_unmarked_uploads(folder)) erased_.unmarked_uploads.push_back(folder / upload_folder);
    }
    return *consoles;
  }

  void delete_whole(const std::filesystem::path& path) {
    std::error_code failure;
    // The request goes first, so that a running job deletes whatever it writes afterwards.
    std::filesystem::remove(path / job_request_file, failure);
    if (std::filesystem::remove_all(path, failure) > 0 && !failure) erased_.files.push_back(path);
    if (failure) erased_.failures.push_back(refused(path, "deleted", failure));
  }

  void erase_from_copy(const std::filesystem::path& file, const notes::ReadOptions& reading) {
    using federation::CopyChange;
    const auto change = federation::erase_from_copy(file, reading, withdrawn_);
    if (!change) return erased_.failures.push_back(change.error());
    if (*change == CopyChange::rows_removed) erased_.copies.push_back(file);
    if (*change == CopyChange::deleted) erased_.files.push_back(file);
    if (*change == CopyChange::not_searched) erased_.uploads_without_ids.push_back(file);
  }

  void add_hidden_states(const KnownRun& run) {
    const auto config = config_with_notes_of(run.folder);
    const auto cache = config && !config->training.cache.empty()
                           ? config->training.cache
                           : run.folder.parent_path() / federation::hidden_states_folder;
    for (const auto& file : folder_entries(cache)) {
      const std::string name = file.filename().string();
      if (name.starts_with(run.about.hospital + '-') && name.find(".states") != std::string::npos)
        files_.insert(file);
    }
  }

  Status erase_from_queue(const std::filesystem::path& file) {
    Result<ReviewQueue> opened = ReviewQueue::open(file);
    if (!opened && opened.error().code == Errc::not_found) return {};  // Its store was deleted.
    HIPPOCRYPT_TRY(ReviewQueue queue, std::move(opened));
    if (!stores_.insert(queue.file()).second) return {};
    HIPPOCRYPT_TRY(const std::size_t cases,
                   queue.erase_patients(withdrawn_, scope_.request.patients));
    erased_.review_cases += cases;
    HIPPOCRYPT_TRY(const std::int64_t unnamed, queue.count_cases_without_ids());
    if (unnamed > 0) erased_.queues_without_ids.push_back(queue.file());
    return {};
  }

  const WithdrawalScope& scope_;
  const privacy::RegistryFile& registry_;
  const federation::WithdrawnPatients withdrawn_;
  privacy::KeyedTags recorded_;
  std::set<std::filesystem::path> folders_, files_, stores_;
  std::vector<std::filesystem::path> queues_;
  Erasure erased_;
};

}  // namespace

Result<Erasure> erase_stored_notes(const WithdrawalScope& scope,
                                   const std::vector<std::filesystem::path>& queues) {
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(scope.request.home));
  Eraser eraser{scope, registry};
  for (const auto& file : queues) eraser.add_queue(file);
  for (const std::string& name : scope.names) eraser.add_queues_of(name);
  return eraser.erase();
}

}  // namespace hippocrypt::app
