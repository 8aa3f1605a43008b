#pragma once
// Fills in the settings that a file leaves open, and records the reason for each.

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "app/settings/document.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Keeps few digits, so that a value reads well and is the same on every machine.
inline double with_digits(double value, int digits) {
  const std::string text = fmt::format("{:.{}g}", value, digits);
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

class OpenSettings {
 public:
  OpenSettings(const Document& document, federation::FederationConfig& config)
      : document_{document}, config_{config} {}

 protected:
  bool is_open(const char* key) const { return document_.find(key) == nullptr; }
  /// Returns whether an earlier rule, such as one for adapter.start, has decided the setting.
  bool is_derived(const char* key) const {
    return std::ranges::contains(config_.derived, key, &federation::DerivedSetting::key);
  }

  template <class Value>
  void set(const char* key, Value& setting, Value value, std::string reason) {
    if (!is_open(key)) return;
    setting = value;
    std::string text;
    if constexpr (std::is_enum_v<Value>) {
      text = to_string(value);
    } else {
      text = fmt::format("{}", value);
    }
    config_.derived.push_back({key, std::move(text), std::move(reason)});
  }

  /// Marks an open learning rate for fit_learning_rate, which runs once the noise is known.
  void fit_later(const char* key) {
    if (is_open(key)) config_.derived.push_back({key, "", ""});
  }

  void sample(double batch, const char* reason) {
    set("privacy.sampling_rate", config_.privacy.sampling_rate,
        with_digits(batch / static_cast<double>(config_.sampled_units()), 3),
        fmt::format("batches of {:g} {}; {}", with_digits(batch, 3),
                    config_.training.notes > 0 ? "notes" : "patients", reason));
  }

  /// Returns by which factor the whole study has less noise than one hospital. The hospitals' own
  /// noise adds up, so their number then counts only by its root.
  double study_gain() const {
    const auto hospitals = static_cast<double>(config_.hospitals.size());
    return config_.shares_noise() ? hospitals : std::sqrt(hospitals);
  }
  /// Returns 0 if the file gives the noise instead of epsilon.
  double signal() const {
    return static_cast<double>(config_.privacy.patients) * config_.privacy.epsilon * study_gain();
  }

  const Document& document_;
  federation::FederationConfig& config_;
};

}  // namespace hippocrypt::app
