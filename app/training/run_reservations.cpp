#include "app/training/run_reservations.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/planning/remaining_run.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "base/text_table.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/run_record.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the lowest limit that the other run has on any of these cohorts, if it uses one.
std::optional<double> limit_on(const federation::ReservedRun& other,
                               const std::vector<std::string>& cohorts) {
  std::optional<double> lowest;
  for (const std::string& cohort : cohorts) {
    const auto limit =
        other.entries.empty() ? std::nullopt : limit_in(other.entries.back(), cohort);
    if (limit) lowest = std::min(*limit, lowest.value_or(*limit));
  }
  return lowest;
}

/// An account that cannot be read is left to the run, which reports it.
Status check_room(const IntendedRun& run, std::size_t hospital,
                  std::span<const federation::ReservedRun> others) {
  std::vector<std::string> names;
  double limit = HUGE_VAL;
  for (const federation::ReservedRun& other : others) {
    const auto own = limit_on(other, run.config.charged_cohorts());
    if (!own) continue;
    limit = std::min(limit, *own);
    names.push_back(other.run.empty() ? "a run that is starting" : "the run " + other.run);
  }
  if (names.empty()) return {};
  const auto all = forecast_rest(run.notes, hospital, run.resumed, others);
  if (!all || (all->covers_run() && all->covers_evaluations() && all->after.epsilon <= limit))
    return {};
  return Error{
      Errc::budget_exhausted,
      fmt::format("the budget of {} is reserved for {}, and this run does not fit beside "
                  "that, so it does not start and nothing is charged; wait until the "
                  "other has ended, or stop it with `hippocrypt stop RUN`",
                  privacy::spending_subject(run.config.hospitals[hospital].name, all->cohorts),
                  word_list(names, "and"))};
}

}  // namespace

Status RunReservations::reserve(const IntendedRun& run, const HospitalForecasts& forecasts) {
  // The second process of one run is refused for that reason.
  if (forecasts.empty() || (run.resumed && federation::is_claimed(*run.resumed))) return {};
  const auto home = federation::ledger_home(run.config.privacy.ledger_home);
  if (!home) return {};
  const auto lock = federation::Reservation::lock_all(*home);
  if (!lock) return {};  // Opening the account reports a home that cannot be written.
  for (const auto& [hospital, forecast] : forecasts) {
    const std::string& name = run.config.hospitals[hospital].name;
    HIPPOCRYPT_TRY(const auto others, federation::Reservation::of_account(*home, name));
    HIPPOCRYPT_TRY_VOID(check_room(run, hospital, others));
  }
  for (const auto& [hospital, forecast] : forecasts) {
    if (forecast.planned.empty()) continue;
    HIPPOCRYPT_TRY(auto own,
                   federation::Reservation::make(*home, run.config.hospitals[hospital].name,
                                                 {{}, forecast.rows_before, forecast.planned}));
    held_.push_back(std::move(own));
  }
  return {};
}

Status RunReservations::name_run(const std::filesystem::path& run_folder) const {
  for (const auto& reservation : held_)
    HIPPOCRYPT_TRY_VOID(reservation->name_run(run_name_of(run_folder)));
  return {};
}

}  // namespace hippocrypt::app
