#pragma once
// The sizes of the work on features. They are derived from public settings alone.

#include "federation/common/federation_config.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::federation {

/// The time of a case's name features does not follow its tokens. With privacy.constant_time, a
/// unit therefore keeps only so many cases that have them, and a step allows for these.
inline constexpr std::size_t most_timed_cases = 4;

/// Returns the public bound on a hospital's training tokens, or 0 if the settings give none.
std::uint64_t feature_token_bound(const FederationConfig& config);

/// Checks a hospital's training tokens against it, if there is a blind server. Errors:
/// invalid_config.
Status check_token_bound(const FederationConfig& config, std::uint64_t tokens);

/// Returns the public bound on its training and held-out tokens together.
std::uint64_t sent_token_bound(const FederationConfig& config);
/// Returns the tokens of each micro-batch that goes to a blind server, and how many of those hold
/// any training and held-out notes within the bounds.
std::size_t feature_pass_tokens(const FederationConfig& config);
std::size_t feature_passes(const FederationConfig& config);

/// Returns the most tokens of the public text for the whitening.
std::size_t whitening_tokens(const model::ModelConfig& shape);

/// Returns all tokens that a blind server gets for the whitening and the features.
std::uint64_t sent_feature_tokens(const FederationConfig& config, const model::ModelConfig& shape);

/// Returns the share of the units whose features a run needs. It is 1 unless they may be computed
/// when a unit is first sampled.
double needed_feature_share(const FederationConfig& config);

/// Returns the tokens whose features a forecast assumes when it has not seen the notes.
std::uint64_t assumed_feature_tokens(const FederationConfig& config);

/// Returns the bytes above which a hospital reads its features from disk in every step.
std::uint64_t feature_memory_limit(const FederationConfig& config);

/// Rounds up to one digit, so that a published bound says little about the notes.
std::uint64_t round_token_bound(std::uint64_t tokens);
/// Rounds up to one of ten values in each power of ten, which adds at most 28 %.
std::uint64_t close_bound(std::uint64_t count);

}  // namespace hippocrypt::federation
