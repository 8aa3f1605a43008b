#pragma once
// The public bounds on what a hospital trains from. They are checked before any note is touched, so
// that a refusal says nothing about the notes.

#include <cstdint>
#include <span>

#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

/// The largest magnitude of a value of an adapter that a hospital accepts. Trained values are
/// usually below 1.
inline constexpr float max_adapter_value = 1e6F;

/// Checks an adapter from the aggregator. Errors: out_of_range (a value that is above the bound or
/// not a number).
Status check_incoming_adapter(std::span<const float> values);

/// Errors: out_of_range (the run has no such round).
Status check_incoming_round(std::uint32_t round, std::uint32_t rounds);

/// Checks the hospital's own values, which may reach twice the bound. They are derived from noisy
/// sums alone. Errors: not_finite, which says that training diverged.
Status check_converging(std::span<const float> values);

}  // namespace hippocrypt::federation
