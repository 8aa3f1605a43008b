#pragma once
// One attempt in groups: each gathers by itself, and the means of all make the round's.
//
// All groups are in the same phase. One that cannot go on is left out, as a hospital that drops out
// is; the attempt is void when none is left.

#include "federation/aggregator/collector.hpp"

namespace hippocrypt::federation {

struct CollectorGroup {
  CollectorFactory collectors;
  std::vector<std::string> hospitals;  ///< neighbours in the configuration
};

/// A fresh collector an attempt. The groups' collectors give one mean each.
CollectorFactory grouped_collectors(std::vector<CollectorGroup> groups);

}  // namespace hippocrypt::federation
