#pragma once
// Chooses the windows that a sampled unit adds to one step.
//
// The draw is a function of the unit's own tokens and of public values. Adding or removing a
// patient therefore changes no other patient's gradient, and a resumed run draws the same windows.

#include <cstdint>

#include "federation/client/data/hospital_data.hpp"

namespace hippocrypt::federation {

/// Returns all of a unit that fits its limits for a step. Of a larger one, it returns sequences in
/// random order, without repetition, up to the first that does not fit. Those for a head are then
/// put back into their order, so that the windows of a document stay together.
DataUnit draw_windows(const DataUnit& unit, std::uint64_t seed, std::uint64_t step);

}  // namespace hippocrypt::federation
