#pragma once
// The engine's strategies implement the public interface. A strategy is arithmetic: it knows
// neither time nor who was awaited.

#include "base/bytes.hpp"
#include "federation/common/round_config.hpp"
#include "hippocrypt/strategy.hpp"

namespace hippocrypt::federation {

using hippocrypt::Contributions;
using hippocrypt::Strategy;

}  // namespace hippocrypt::federation
