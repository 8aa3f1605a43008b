#pragma once
// How DP-SGD was run, in the words of configurations and ledgers.

#include <array>
#include <cstddef>
#include <cstdint>

namespace hippocrypt::privacy {

/// The name of `value` among the names of all values, in their order.
template <class Enum, std::size_t count>
const char* name_among(const std::array<const char*, count>& names, Enum value,
                       const char* otherwise = "") {
  const auto index = static_cast<std::size_t>(value);
  return index < count ? names[index] : otherwise;
}

/// Whose presence is hidden. All notes of one patient are sampled and clipped together for
/// `patient`; `sequence` is one text whose embeddings are released.
enum class PrivacyUnit : std::uint8_t { patient, note, sequence };
inline constexpr std::array privacy_unit_names{"patient", "note", "sequence"};
inline const char* to_string(PrivacyUnit unit) { return name_among(privacy_unit_names, unit); }

/// How a unit's contribution is bounded: one norm over all values; one a layer, clip / sqrt(layers)
/// each; or one that follows a quantile.
enum class Clipping : std::uint8_t { flat, per_layer, adaptive };
inline constexpr std::array clipping_names{"flat", "per_layer", "adaptive"};
inline const char* to_string(Clipping clipping) { return name_among(clipping_names, clipping); }

/// How noise and clip norm change over the steps, fixed in advance.
enum class StepScheduleKind : std::uint8_t { constant, linear, exponential, step };
inline const char* to_string(StepScheduleKind schedule) {
  return name_among(std::array{"constant", "linear", "exponential", "step"}, schedule, "unknown");
}

}  // namespace hippocrypt::privacy
