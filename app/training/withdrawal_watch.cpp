#include "app/training/withdrawal_watch.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "federation/client/data/cohort_selection.hpp"
#include "federation/common/ledger_place.hpp"

namespace hippocrypt::app {

WithdrawalWatch::WithdrawalWatch(const federation::FederationConfig& config) : config_{config} {
  if (const auto home = federation::ledger_home(config.privacy.ledger_home)) home_ = *home;
  stamp_ = privacy::withdrawal_stamp(home_);
}

void WithdrawalWatch::watch(const IntendedRun& run) {
  for (const std::size_t hospital : run.hospitals) {
    const auto own = run.notes.of(hospital);
    if (!own || !(*own)->participants.check.reading) continue;
    std::vector<std::string>& ids = patients_[hospital];
    if (!(*own)->file.report.has_patients) {
      without_ids_.insert(hospital);
      continue;
    }
    for (const notes::Note& note : (*own)->file.notes) {
      if (ids.empty() || ids.back() != note.patient_id) ids.push_back(note.patient_id);
    }
    // An evaluation of all patients also scores those whom privacy.patients leaves out of training.
    if (!(*own)->is_capped()) continue;
    for (const auto& unit : (*own)->scored) ids.push_back(unit.front().patient_id);
  }
}

bool WithdrawalWatch::has_withdrawal() {
  if (patients_.empty()) return false;
  const std::lock_guard lock{mutex_};
  const std::string stamp = privacy::withdrawal_stamp(home_);
  if (std::exchange(stamp_, stamp) == stamp) return has_withdrawal_;
  for (const auto& [hospital, ids] : patients_) {
    const auto withdrawn = federation::withdrawn_for(config_, hospital, home_);
    if (withdrawn && withdrawn->empty()) continue;
    has_withdrawal_ |= !withdrawn || without_ids_.contains(hospital) ||
                       std::ranges::any_of(ids, [&withdrawn](const std::string& id) {
                         return withdrawn->has_id(id);
                       });
  }
  return has_withdrawal_;
}

bool WithdrawalWatch::allows_step(RunChannel& channel, const std::atomic<bool>& stop) {
  if (!has_withdrawal()) return true;
  channel.pause();
  while (!stop) std::this_thread::sleep_for(std::chrono::milliseconds{10});
  return false;
}

}  // namespace hippocrypt::app
