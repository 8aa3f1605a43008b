#include "federation/client/training/incoming_adapter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace hippocrypt::federation {
namespace {

/// NaN is within no bound.
bool are_within(std::span<const float> values, float bound) {
  return std::ranges::all_of(values, [bound](float value) { return std::abs(value) <= bound; });
}

}  // namespace

Status check_incoming_adapter(std::span<const float> values) {
  if (are_within(values, max_adapter_value)) return {};
  return Error{Errc::out_of_range,
               fmt::format("the aggregator's adapter is refused, because it has a value above {:g} "
                           "or one that is not a number; if the run has diverged, start it again "
                           "with a lower training.learning_rate",
                           max_adapter_value)};
}

Status check_incoming_round(std::uint32_t round, std::uint32_t rounds) {
  if (round >= 1 && round <= rounds) return {};
  return Error{Errc::out_of_range,
               fmt::format("the aggregator asked for round {}, but run.rounds is {}; check that "
                           "all parties have the same federation file",
                           round, rounds)};
}

Status check_converging(std::span<const float> values) {
  if (are_within(values, 2 * max_adapter_value)) return {};
  return Error{Errc::not_finite,
               fmt::format("training diverged: the adapter holds NaN, infinity or a value above "
                           "{:g}; lower training.learning_rate, or head.learning_rate for a head",
                           2 * max_adapter_value)};
}

}  // namespace hippocrypt::federation
