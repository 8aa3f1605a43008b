#pragma once
// The bytes of what a strategy carries from round to round: lists of values, stamped with the
// strategy that they belong to.

#include <cstddef>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "federation/common/round_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

/// Magic "HPST", u32 version, u32 strategy, u64 lists, then each list behind its u64 count.
Bytes encode_state(StrategyKind strategy, const std::vector<std::vector<float>>& lists);

/// No count is believed beyond what the bytes hold. Empty bytes are `lists` empty lists: nothing
/// was saved yet. Errors: malformed (no such state, another strategy's, another number of lists, a
/// value that is no number), unsupported (another version).
Result<std::vector<std::vector<float>>> decode_state(StrategyKind strategy, std::size_t lists,
                                                     ByteView state);

/// Of a registered strategy: magic "HPSN", u32 version, its name behind a u64 length, then `state`.
Bytes encode_named_state(const std::string& name, ByteView state);

/// Returns the strategy's own part of `saved`. Errors: malformed, unsupported (another version),
/// mismatch (the state of another strategy, which the message names).
Result<ByteView> decode_named_state(const std::string& name, ByteView saved);

/// `state`, or `size` times `start` where nothing was kept yet. Errors: mismatch (another size).
Result<std::vector<float>> state_of_size(const std::vector<float>& state, std::size_t size,
                                         float start);

/// Whether a strategy may keep `state`: decode_state would refuse one that has overflowed, and the
/// run could not be resumed. Errors: not_finite.
Status check_state(const std::vector<float>& state);

}  // namespace hippocrypt::federation
