#include "federation/common/retired_settings.hpp"

#include <array>

#include "base/text.hpp"

namespace hippocrypt::federation {

bool RetiredSetting::has_lost(std::string_view value) const {
  for (std::string_view rest = lost_values; !rest.empty();) {
    if (cut_at(rest, ' ') == value) return true;
  }
  return false;
}

std::span<const RetiredSetting> retired_settings() {
  static constexpr std::array rows{
      RetiredSetting{"adapter.mode", "rolora", "this mode has been removed; use ffa or lora", true},
      RetiredSetting{"aggregation.variant", "",
                     "the adaptive strategies always follow Flower; leave it out"},
      RetiredSetting{"aggregation.strategy", "scaffold",
                     "this strategy has been removed; use fedavg, or fedprox to limit drift", true},
      RetiredSetting{"encryption.blind_head", "true",
                     "the hospital always computes the output head itself; leave it out"},
      // Checkpoints have these two, and files never had them.
      RetiredSetting{"model.path (what begins a text)", "", ""},
      RetiredSetting{"model.path (its chat format)", "", ""},
  };
  return rows;
}

}  // namespace hippocrypt::federation
