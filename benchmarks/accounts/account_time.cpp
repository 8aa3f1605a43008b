// account-time HOME FIRST.csv SECOND.csv opens an account for one export, and then a new cohort for
// another. It prints the seconds that reading takes, and those that the account adds.

#include <fmt/core.h>

#include <chrono>
#include <list>

#include "base/phase_timer.hpp"
#include "federation/client/state/account_check.hpp"
#include "federation/client/state/own_account.hpp"

namespace hippocrypt::federation {
namespace {

template <class Work>
auto timed(double& seconds, const Work& work) {
  const auto began = std::chrono::steady_clock::now();
  auto result = work();
  seconds += seconds_since(began);
  return result;
}

/// Does what a run does with its account between reading the notes and its first charge.
Status use_account(const FederationConfig& config, notes::NoteFile file, std::size_t& kept_notes) {
  const HospitalConfig& hospital = config.hospitals.front();
  const auto hand_over = [&file](const auto&, const auto&) -> Result<notes::NoteFile> {
    return std::move(file);
  };
  // Freeing the notes is no work of the account, so they outlive the measurement.
  static std::list<RunNotes> all_notes;
  RunNotes& run_notes = all_notes.emplace_back(config, NoteSupply{.read = hand_over});
  HIPPOCRYPT_TRY(const HospitalNotes* own, run_notes.of(0));
  kept_notes = own->file.notes.size();
  HIPPOCRYPT_TRY_VOID(inspect_accounts(run_notes, config.all_hospitals()));
  charged_split(config, *own);
  const std::filesystem::path& home = config.privacy.ledger_home;
  HIPPOCRYPT_TRY_VOID(record_reading(home, {hospital.name, "run", config.charged_cohorts().back()},
                                     *own->participants.check.reading));
  HIPPOCRYPT_TRY(auto place, account_place(config, 0));
  place.identity = own->participants.identity;
  HIPPOCRYPT_TRY_VOID(privacy::HospitalAccount::open(std::move(place)));
  return {};
}

Status time_account(const FederationConfig& config) {
  double reading = 0, account = 0;
  std::size_t kept_notes = 0;
  const auto read = [&config] { return notes::read_notes(config.hospitals.front().notes); };
  HIPPOCRYPT_TRY(auto file, timed(reading, read));
  HIPPOCRYPT_TRY_VOID(
      timed(account, [&] { return use_account(config, std::move(file), kept_notes); }));
  fmt::print("{}: {} notes stay; reading {:.2f} s, account {:.2f} s\n",
             config.charged_cohorts().back(), kept_notes, reading, account);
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
