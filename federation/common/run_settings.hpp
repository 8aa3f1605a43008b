#pragma once
// What of a configuration decides the result of one hospital's training, as keys and values: a
// checkpoint holds them, so that a run goes on only as it began.

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

struct Setting {
  std::string key;  ///< as in the file, "training.learning_rate"
  std::string value;
  friend bool operator==(const Setting&, const Setting&) = default;
};

/// The key under which a run keeps the fingerprint of a hospital's training notes.
inline constexpr const char* notes_content_key = "hospital.notes (their content)";

/// The key under which a run keeps the fingerprint of the windows that these notes were cut into.
inline constexpr const char* notes_windows_key = "hospital.notes (their windows and answers)";

/// The key under which a run keeps the hash of adapter.start, if it has one.
inline constexpr const char* start_weights_key = "adapter.start (its weights)";
inline constexpr const char* frozen_factor_key = "adapter.frozen_factor";
/// The key of the noise multiplier of a private evaluation, which no file can give.
inline constexpr const char* evaluation_noise_key = "evaluation.epsilon (its noise)";
inline constexpr const char* evaluation_count_key = "evaluation.epsilon (its evaluations)";

/// Of the hospital `index`. Left out: what may change from one day to the next without changing
/// what is learned (budgets, threads, paths, logging, the ciphertexts' parameters).
std::vector<Setting> run_settings(const FederationConfig& config, std::size_t index);

/// Of a whole federation: what decides its result, with every hospital's name and weight. Left out:
/// the knobs of time, and what may change as above.
std::vector<Setting> federation_settings(const FederationConfig& config);

/// Returns those with the noise of a private evaluation. All parties must have derived the same.
std::vector<Setting> agreed_settings(const FederationConfig& config);

/// Returns whether a list has only the beginning and the hash of this value.
bool is_shortened(const std::string& value);

/// Returns also the settings that change no result, such as the backend and the threads.
std::vector<Setting> every_setting(const FederationConfig& config);

/// Returns whether a setting that decides the result is a real number, and not a name such as "7".
bool is_real_number(const std::string& key);

struct SettingDifference {
  std::string key, first, second;
};
/// Returns the first key whose values differ in meaning, if there is one. Lists of other keys
/// differ at the first of these, whose value is then "not set" on one side.
std::optional<SettingDifference> first_difference(const std::vector<Setting>& first,
                                                  std::vector<Setting> second);

/// Compares the values by their meaning, and passes over retired keys. Errors: mismatch, with the
/// reason changed_setting if it names the first key that differs and both values.
Status check_same_settings(std::vector<Setting> began, std::vector<Setting> now);

/// Returns a hospital's refusal of the aggregator's settings, given as "KEY = VALUE".
Error other_settings_error(const std::string& offered, const std::string& own_values);

}  // namespace hippocrypt::federation
