#pragma once
// Makes the start of a round from what the aggregator has sent. Hospitals of one process that were
// sent the same bytes share the result, so a simulation holds and hashes it once.

#include <memory>

#include "federation/common/messages.hpp"

namespace hippocrypt::federation {

using ReceivedStart = std::shared_ptr<const RoundStart>;

ReceivedStart received_start(RoundStart whole);
/// `before` is the last start that this hospital has received, and may be null. Errors: mismatch
/// (the change is for other values).
Result<ReceivedStart> received_start(const RoundChange& change, const ReceivedStart& before);

}  // namespace hippocrypt::federation
