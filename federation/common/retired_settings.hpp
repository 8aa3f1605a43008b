#pragma once
// The keys and values that stored runs may have, but that the program does not know. A file with
// one is refused, and a stored run loses it on loading.

#include <span>
#include <string_view>

namespace hippocrypt::federation {

struct RetiredSetting {
  std::string_view key;
  /// A run that began with one of these values, which spaces separate, cannot resume.
  std::string_view lost_values;
  std::string_view advice;    ///< It tells the author of a file what to do.
  bool is_key_known = false;  ///< Only the lost values are retired.

  bool has_lost(std::string_view value) const;
  /// Returns whether a file or a list must lose the key if it has this value.
  bool covers(std::string_view value) const { return !is_key_known || has_lost(value); }
};

std::span<const RetiredSetting> retired_settings();

}  // namespace hippocrypt::federation
