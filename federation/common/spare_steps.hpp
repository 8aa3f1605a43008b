#pragma once

#include <cstdint>

namespace hippocrypt::federation {

/// A process that is killed has paid for the batch that it worked on. A run draws at most this many
/// such batches again. Its stated epsilon, and noise that is derived from an epsilon, include them.
inline constexpr std::uint64_t spare_steps = 2;

}  // namespace hippocrypt::federation
