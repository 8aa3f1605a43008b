// account-time HOME FIRST.csv SECOND.csv opens an account for one export, and then a new cohort for
// another. It prints the seconds that reading takes, and those that the account adds.

#include <fmt/core.h>

#include <chrono>

#include "base/phase_timer.hpp"
#include "federation/client/data/cohort_selection.hpp"
#include "federation/client/data/participants.hpp"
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

Status time_account(const FederationConfig& config) {
  double reading = 0, cohorts = 0, overlaps = 0;
  const HospitalConfig& hospital = config.hospitals.front();
  HIPPOCRYPT_TRY(auto file, timed(reading, [&] { return notes::read_notes(hospital.notes); }));
  HIPPOCRYPT_TRY(auto place, account_place(config, 0));
  const auto open = [&place] { return privacy::HospitalAccount::open(std::move(place)); };
  HIPPOCRYPT_TRY(place.identity.patients,
                 timed(cohorts, [&] { return select_cohorts(config, 0, file); }));
  HIPPOCRYPT_TRY_VOID(timed(cohorts, open));
  HIPPOCRYPT_TRY(auto chosen,
                 timed(overlaps, [&] { return choose_participants(config, 0, file); }));
  HIPPOCRYPT_TRY(place, account_place(config, 0));
  place.identity = std::move(chosen.identity);
  HIPPOCRYPT_TRY_VOID(timed(overlaps, open));
  fmt::print("{}: {} notes stay; reading {:.2f} s, cohorts {:.2f} s, hashes of texts {:.2f} s\n",
             config.charged_cohorts().back(), file.notes.size(), reading, cohorts, overlaps);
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
