#pragma once
// Turns the settings that a checkpoint or a journal lists back into a configuration, so that better
// defaults never change a run that has begun.

#include <span>

#include "federation/common/run_settings.hpp"

namespace hippocrypt::federation {

/// A restored value has this reason in FederationConfig::derived.
inline constexpr const char* restored_reason = "the run began with it";

/// Gives every setting that decides the result the value that it has in `stored`, and opens no
/// file. An empty list changes nothing. A value that is shortened or invalid stays as it is in
/// `config`, as do the hospitals and adapter.start, so check_same_settings still sees their
/// changes.
void restore_settings(std::span<const Setting> stored, FederationConfig& config);

}  // namespace hippocrypt::federation
