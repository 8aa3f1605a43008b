#pragma once
// What a hospital tells the observer of its run, whether an actor drives it or `train`.

#include <chrono>
#include <vector>

#include "actors/heldout_size.hpp"
#include "federation/client/hospital.hpp"

namespace hippocrypt::actors {

/// Describes the notes and the privacy account that the hospital begins with, for its own eyes.
std::vector<Notice> opening_notices(const federation::Hospital& hospital);

HeldoutSize heldout_size(const federation::Hospital& hospital);

/// Holds what was known when a hospital began its part in a round.
struct RoundBeginning {
  federation::DurableRounds::Traffic traffic = {};
  double heldout_loss = events::unknown;
  std::chrono::steady_clock::time_point time = std::chrono::steady_clock::now();
};

/// Returns the event of the hospital's part in a round, which has ended with `status`.
events::Hospital part_in_round(
    const federation::Hospital& hospital, std::uint32_t round, const RoundBeginning& began,
    federation::UpdateStatus status = federation::UpdateStatus::contributed,
    std::string reason = {});

}  // namespace hippocrypt::actors
