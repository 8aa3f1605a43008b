#include "actors/processes/status_keeper.hpp"

#include <algorithm>
#include <ctime>
#include <utility>

#include "base/file.hpp"
#include "base/net/identity/revoked.hpp"

namespace hippocrypt::actors {

StatusKeeper::StatusKeeper(const RunResult& run, std::string settings)
    : run_{run},
      status_{
          run.record.run, run.record.rounds, run.record.rounds_planned, {}, std::move(settings)} {
  for (const auto& hospital : run.record.hospitals) {
    status_.hospitals.push_back({hospital.name, MemberState::awaited, std::time(nullptr)});
  }
  const auto kept = load_study_status(run.run_folder);
  if (kept && std::ranges::equal(kept->hospitals, status_.hospitals, {}, &MemberStatus::name,
                                 &MemberStatus::name)) {
    status_.hospitals = kept->hospitals;
  }
}

bool StatusKeeper::update(const std::set<std::string>& connected, const std::set<std::string>& done,
                          const ShutOut& shut_out, std::string origin) {
  bool has_changed = std::exchange(status_.rounds, run_.record.rounds) != run_.record.rounds;
  has_changed |= origin != status_.origin;
  status_.origin = std::move(origin);
  for (MemberStatus& hospital : status_.hospitals) {
    auto state = connected.contains(hospital.name) ? MemberState::connected : MemberState::awaited;
    if (const auto cause = shut_out.find(hospital.name); cause != shut_out.end()) {
      state = net::is_revocation(cause->second) ? MemberState::revoked : MemberState::expired;
    }
    if (done.contains(hospital.name)) state = MemberState::done;
    if (hospital.state == state || hospital.state == MemberState::done) continue;
    hospital.state = state;
    hospital.since = std::time(nullptr);
    has_changed = true;
  }
  return has_changed;
}

Status StatusKeeper::save() const {
  return write_file_atomically(run_.run_folder / study_status_file,
                               as_bytes(encode_study_status(status_)));
}

}  // namespace hippocrypt::actors
