#include "privacy/statement/model_history.hpp"

#include <algorithm>
#include <array>

namespace hippocrypt::privacy {
namespace {

bool may_be_same(StatedRun first, const StatedRun& second) {
  if (first.id.empty() || second.id.empty()) first.id = second.id;
  return first == second;
}

bool begins_with_runs(const std::vector<StatedRun>& all, const std::vector<StatedRun>& first) {
  return all.size() >= first.size() &&
         std::equal(first.begin(), first.end(), all.begin(), may_be_same);
}

constexpr std::array hospital_weaknesses{
    &StatedHospital::no_noise,          &StatedHospital::seeded,
    &StatedHospital::bypassed_account,  &StatedHospital::accounts_overlap,
    &StatedHospital::starts_from_notes, &StatedHospital::notes_declared_public,
    &StatedHospital::ids_in_doubt};

/// Each party's copy of a run knows the weaknesses of other hospitals.
void add_weaknesses(const StatedRun& from, StatedRun& to) {
  to.is_checkpoint |= from.is_checkpoint;
  for (StatedHospital& hospital : to.hospitals) {
    const auto same = std::ranges::find(from.hospitals, hospital.name, &StatedHospital::name);
    if (same == from.hospitals.end()) continue;
    for (const auto weakness : hospital_weaknesses) hospital.*weakness |= (*same).*weakness;
  }
}

void add_new_runs(const std::vector<StatedRun>& from, std::vector<StatedRun>& to) {
  for (const StatedRun& run : from) {
    const auto known = std::ranges::find_if(to, [&run](const StatedRun& other) {
      return !run.id.empty() && other.id == run.id &&
             other.noise_multiplier == run.noise_multiplier;
    });
    if (known == to.end()) {
      to.push_back(run);
    } else {
      add_weaknesses(run, *known);
    }
  }
}

void add_new_names(const std::vector<std::string>& from, std::vector<std::string>& to) {
  for (const std::string& name : from) {
    if (std::ranges::count(to, name) == 0) to.push_back(name);
  }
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
  add_new_runs(other.runs, runs);
  add_new_runs(other.evaluations, evaluations);
  has_unknown_origin = has_unknown_origin || other.has_unknown_origin;
  add_new_names(other.public_runs, public_runs);
  add_new_names(other.unknown_models, unknown_models);
}

ModelHistory ModelHistory::without_ledgers() const {
  ModelHistory bare = *this;
  for (auto* list : {&bare.runs, &bare.evaluations}) {
    for (StatedRun& run : *list) {
      if (!run.bound) continue;
      const StatedRun whole = run;
      for (StatedHospital& hospital : run.hospitals) hospital = {hospital.name};
      add_weaknesses(whole, run);
    }
  }
  return bare;
}

std::vector<const StatedRun*> ModelHistory::charged() const {
  std::vector<const StatedRun*> all;
  for (const auto* list : {&runs, &evaluations}) {
    for (const StatedRun& run : *list) all.push_back(&run);
  }
  return all;
}

bool ModelHistory::has_shared_noise() const {
  const auto is_shared = [](const StatedHospital& one) { return one.collusion && !one.is_local; };
  return std::ranges::any_of(charged(), [&](const StatedRun* run) {
    return (run->bound && run->bound->sharing.is_shared()) ||
           std::ranges::any_of(run->hospitals, is_shared);
  });
}

bool ModelHistory::has_cohorts() const {
  return std::ranges::any_of(charged(), [](const StatedRun* run) { return !run->cohorts.empty(); });
}

bool StatedRun::lacks_noise() const {
  return noise_multiplier <= 0 || std::ranges::any_of(hospitals, &StatedHospital::no_noise);
}

bool ModelHistory::lacks_noise() const {
  return std::ranges::any_of(runs, &StatedRun::lacks_noise);
}

}  // namespace hippocrypt::privacy
