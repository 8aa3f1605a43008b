// account-time HOME FIRST.csv SECOND.csv opens an account for one export, and then a new cohort for
// another. It prints the seconds that reading takes, and those that the account adds.

#include <fmt/core.h>

#include <chrono>

#include "base/phase_timer.hpp"
#include "federation/client/state/account_check.hpp"
#include "federation/client/state/own_account.hpp"

namespace hippocrypt::federation {
namespace {

/// Does what a run does with its account between reading the notes and its first charge.
Status use_account(RunNotes& run_notes) {
  const FederationConfig& config = run_notes.config();
  HIPPOCRYPT_TRY(const HospitalNotes* own, run_notes.of(0));
  HIPPOCRYPT_TRY_VOID(inspect_accounts(run_notes, config.all_hospitals()));
  charged_split(config, *own);
  const RecordedRun run{config.hospitals.front().name, "run", config.charged_cohorts().back()};
  const std::filesystem::path& home = config.privacy.ledger_home;
  HIPPOCRYPT_TRY(const auto used, record_reading(home, run, *own->participants.check.reading));
  HIPPOCRYPT_TRY_VOID(privacy::write_tags(home / "begun.tags", used));  // as in a run's folder
  HIPPOCRYPT_TRY(auto place, account_place(config, 0));
  place.identity = own->participants.identity;
  HIPPOCRYPT_TRY_VOID(privacy::HospitalAccount::open(std::move(place)));
  return {};
}

Status time_account(const FederationConfig& config) {
  const auto began = std::chrono::steady_clock::now();
  Result<notes::NoteFile> file = notes::read_notes(config.hospitals.front().notes);
  const double reading = seconds_since(began);
  const auto hand_over = [&file](const auto&, const auto&) { return std::move(file); };
  RunNotes run_notes{config, {.read = hand_over}};
  HIPPOCRYPT_TRY_VOID(use_account(run_notes));
  const double account = seconds_since(began) - reading;
  HIPPOCRYPT_TRY(const HospitalNotes* own, run_notes.of(0));
  fmt::print("{}: {} notes stay; reading {:.2f} s, account {:.2f} s\n",
             config.charged_cohorts().back(), own->file.notes.size(), reading, account);
  return {};
}

}  // namespace
}  // namespace hippocrypt::federation

int main(int count, char** arguments) {
  if (count != 4) {
    fmt::print(stderr, "usage: account-time HOME FIRST.csv SECOND.csv\n");
    return 2;
  }
  hippocrypt::federation::FederationConfig config;
  config.privacy.ledger_home = arguments[1];
  for (const auto& [cohort, notes] : {std::pair{"first", arguments[2]}, {"second", arguments[3]}}) {
    config.privacy.cohorts = {cohort};
    config.hospitals = {{.name = "anna", .notes = notes}};
    const hippocrypt::Status timed = hippocrypt::federation::time_account(config);
    if (timed) continue;
    fmt::print(stderr, "error: {}\n", timed.error().detail);
    return 1;
  }
  return 0;
}
