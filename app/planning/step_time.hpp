#pragma once
// The time of a local step for a batch of any size, from two sizes that were timed.

#include <algorithm>

namespace hippocrypt::app {

struct TimedStep {
  double tokens = 0;
  double seconds = 0;
};

/// Returns the seconds of a step with `tokens`. Noise and the optimizer cost the same for every
/// batch, so the time is a line through both measurements, which may neither fall nor start below
/// zero.
inline double step_seconds_for(double tokens, const TimedStep& small, const TimedStep& large) {
  const double mean = large.seconds / large.tokens;
  const double slope =
      large.tokens > small.tokens
          ? std::clamp((large.seconds - small.seconds) / (large.tokens - small.tokens), 0.0, mean)
          : mean;
  return large.seconds + slope * (tokens - large.tokens);
}

}  // namespace hippocrypt::app
