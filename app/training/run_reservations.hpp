#pragma once
// Reserves a run's planned charges on its accounts, so that two runs cannot spoil each other.

#include <memory>
#include <vector>

#include "app/training/before_charging.hpp"
#include "federation/plan/reservation.hpp"

namespace hippocrypt::app {

/// Holds the reservations as long as it lives.
class RunReservations {
 public:
  /// Errors: budget_exhausted (the run does not fit beside those that are under way).
  Status reserve(const IntendedRun& run, const HospitalForecasts& forecasts);
  /// Errors: io.
  Status name_run(const std::filesystem::path& run_folder) const;

 private:
  std::vector<std::unique_ptr<federation::Reservation>> held_;
};

}  // namespace hippocrypt::app
