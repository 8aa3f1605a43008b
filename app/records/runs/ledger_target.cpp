#include "app/records/runs/ledger_target.hpp"

#include <algorithm>
#include <fstream>

#include "app/settings/run_lookup.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/run_record.hpp"
#include "privacy/registry/hospital_account.hpp"
#include "privacy/registry/registry_file.hpp"
#include "privacy/registry/withdrawal_record.hpp"

namespace hippocrypt::app {
namespace {

namespace fs = std::filesystem;

bool is_database(const fs::path& path) {
  std::ifstream file{path, std::ios::binary};
  std::string head(15, '\0');
  file.read(head.data(), static_cast<std::streamsize>(head.size()));
  return head == "SQLite format 3" || path.extension() == ".sqlite";
}

Status add_account_of(const fs::path& notes, const fs::path& configured,
                      std::vector<fs::path>& found) {
  HIPPOCRYPT_TRY(const auto marker, privacy::NotesMarker::read(notes));
  if (marker) {
    HIPPOCRYPT_TRY(const auto home, federation::ledger_home(configured));
    found.push_back(privacy::HospitalAccount::ledger_file(home, marker->hospital));
  }
  const fs::path beside = notes.string() + ".ledger.sqlite";
  if (is_there(beside)) found.push_back(beside);
  return {};
}

Status add_run(const fs::path& folder, std::vector<fs::path>& found) {
  HIPPOCRYPT_TRY(const auto record, federation::load_run_record(folder));
  for (const auto& hospital : record.hospitals) {
    if (hospital.ledger.empty()) {
      return Error{Errc::not_found, folder.string() +
                                        " is an aggregator's run, whose ledgers are at the "
                                        "hospitals; run this command there"};
    }
    if (hospital.steps > 0 || is_there(folder / hospital.ledger)) {
      found.push_back(folder / hospital.ledger);
    }
  }
  return {};
}

Status add_folder(const fs::path& folder, const fs::path& configured,
                  std::vector<fs::path>& found) {
  if (is_there(folder / "run.json")) return add_run(folder, found);
  for (const fs::path& hospital : folder_entries(folder / "hospitals")) {
    if (is_there(hospital / "ledger.sqlite")) found.push_back(hospital / "ledger.sqlite");
  }
  if (const auto file = privacy::ledger_without_account(folder); is_there(file))
    found.push_back(file);
  for (const fs::path& path : folder_entries(folder)) {
    if (path.extension() == ".account") {
      HIPPOCRYPT_TRY_VOID(add_account_of(fs::path{path}.replace_extension(), configured, found));
    } else if (path.string().ends_with(".ledger.sqlite")) {
      found.push_back(path);
    }
  }
  return {};
}

}  // namespace

Result<std::vector<fs::path>> ledgers_of(const std::string& target, const fs::path& configured) {
  std::vector<fs::path> found;
  std::error_code ignored;
  if (fs::is_directory(target, ignored)) {
    HIPPOCRYPT_TRY_VOID(add_folder(target, configured, found));
  } else if (fs::is_regular_file(target, ignored)) {
    if (is_database(target)) {
      found.push_back(target);
    } else {
      HIPPOCRYPT_TRY_VOID(add_account_of(target, configured, found));
    }
  } else if (const auto run = find_run(target)) {
    HIPPOCRYPT_TRY_VOID(add_run(*run, found));
  }
  if (found.empty()) {
    return Error{Errc::not_found, "no ledger for '" + target +
                                      "': it is neither a ledger, nor a run, "
                                      "nor notes that were trained on"};
  }
  std::vector<fs::path> unique;
  for (auto& path : found) {
    if (std::find(unique.begin(), unique.end(), path) == unique.end()) unique.push_back(path);
  }
  return unique;
}

}  // namespace hippocrypt::app
