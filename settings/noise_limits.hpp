#pragma once
// The measured limits from which the advice on a run's outlook is derived.

#include <cstdint>

#include "federation/common/federation_config.hpp"
#include "settings/factor_setting.hpp"

namespace hippocrypt::app {

/// The most remaining noise with which each outlook was measured.
struct NoiseLimits {
  double good, partial;
  const char* basis;
};
inline NoiseLimits noise_limits(const federation::FederationConfig& config) {
  if (config.task.tagging == task::Tagging::mentions) return {2.2, 8, "four English corpora"};
  if (config.task.matches_names()) return {2.2, 30, "six fields whose names the notes often state"};
  if (config.has_head()) return {1, 6.5, "four English corpora"};
  if (config.task.writes_answers() && config.task.has_examples() && trains_on_kept_states(config))
    return {2, 20, "one corpus with answers of one sentence"};
  return {1.5, 9, "one extraction corpus"};
}

/// Fewer steps do not learn a task, however little noise they have.
inline constexpr std::uint64_t least_steps_to_learn = 12;

}  // namespace hippocrypt::app
