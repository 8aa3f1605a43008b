#pragma once

#include <cstdint>

namespace hippocrypt::federation {

/// A process that is killed has paid for the batch that it worked on. Noise that is derived from an
/// epsilon leaves room for this many, since otherwise no run that was killed could end.
inline constexpr std::uint64_t spare_steps = 2;

}  // namespace hippocrypt::federation
