#include "federation/common/site_config.hpp"

#include <array>

namespace hippocrypt::federation {

const char* to_string(PartyRole role) {
  return std::array{"hospital", "server", "aggregator"}.at(static_cast<std::size_t>(role));
}

const char* to_string(HintSource source) {
  return std::array{"auto", "download", "compute"}.at(static_cast<std::size_t>(source));
}

}  // namespace hippocrypt::federation
