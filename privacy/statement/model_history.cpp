#include "privacy/statement/model_history.hpp"

#include <algorithm>

namespace hippocrypt::privacy {
namespace {

bool begins_with_runs(const std::vector<StatedRun>& all, const std::vector<StatedRun>& first) {
  return all.size() >= first.size() && std::equal(first.begin(), first.end(), all.begin());
}

}  // namespace

void ModelHistory::add(StatedRun run) {
  auto& list = run.bound && run.bound->training.empty() ? evaluations : runs;
  list.push_back(std::move(run));
}

void ModelHistory::append(const ModelHistory& later) {
  // Two runs can look the same, so a repetition is only assumed if further runs follow it.
  if (later.runs.size() > runs.size() && begins_with_runs(later.runs, runs)) {
    runs.clear();
    if (begins_with_runs(later.evaluations, evaluations)) evaluations.clear();
  }
  depend_on(later);
}

void ModelHistory::depend_on(const ModelHistory& other) {
  runs.insert(runs.end(), other.runs.begin(), other.runs.end());
  evaluations.insert(evaluations.end(), other.evaluations.begin(), other.evaluations.end());
  has_unknown_origin = has_unknown_origin || other.has_unknown_origin;
  for (const std::string& run : other.public_runs) {
    if (std::ranges::count(public_runs, run) == 0) public_runs.push_back(run);
  }
}

std::vector<const StatedRun*> ModelHistory::charged() const {
  std::vector<const StatedRun*> all;
  for (const auto* list : {&runs, &evaluations}) {
    for (const StatedRun& run : *list) all.push_back(&run);
  }
  return all;
}

bool ModelHistory::has_shared_noise(bool with_local) const {
  const auto is_shared = [with_local](const StatedHospital& one) {
    return one.collusion && (with_local || !one.is_local);
  };
  return std::ranges::any_of(charged(), [&](const StatedRun* run) {
    return (run->bound && run->bound->sharing.is_shared()) ||
           std::ranges::any_of(run->hospitals, is_shared);
  });
}

bool ModelHistory::lacks_noise() const {
  return std::ranges::any_of(runs, [](const StatedRun& run) {
    return run.noise_multiplier <= 0 ||
           std::ranges::any_of(run.hospitals, &StatedHospital::no_noise);
  });
}

}  // namespace hippocrypt::privacy
