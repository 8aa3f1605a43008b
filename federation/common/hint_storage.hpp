#pragma once

#include <cstdint>

#include "federation/common/site_config.hpp"

namespace hippocrypt::federation {

/// Says which hints a hospital stores. Without a site file, it has all of them.
struct HintStorage {
  std::uint64_t limit_bytes = UINT64_MAX;
  bool keeps_single_use = true;  ///< also those that training needs only once

  static HintStorage of(const HospitalSite& site) {
    const bool has_limit = site.hint_cache_bytes != UINT64_MAX;
    return {site.hint_cache_bytes, has_limit || site.hint_source == HintSource::compute};
  }
};

}  // namespace hippocrypt::federation
