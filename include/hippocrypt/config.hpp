#pragma once
// The settings of a run: a TOML file and the overrides that a program has set on top of it.

#include <filesystem>
#include <initializer_list>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// A run's configuration file, or a party's site file in a real federation, with overrides. It is
/// a copyable value, and never changes the file; a run reads the file again when it starts.
/// docs/reference/configuration.md lists the keys.
class Config {
 public:
  /// Opens a TOML file, or a shipped example by its name, such as "three_hospitals". Each override
  /// is "key=value", as for --set. Only the syntax is checked here. Errors: invalid_config.
  static Result<Config> load(const std::filesystem::path& file,
                             std::vector<std::string> overrides = {});

  /// Overrides a setting, such as "privacy.epsilon" or "hospital.st-anna.budget". Text is taken
  /// literally by a setting that holds text or a path, and is read as TOML by any other. A relative
  /// path starts at the file's folder. An unknown key or a wrong value is refused at once, and
  /// leaves the configuration as it was. Rules between settings are left to check() and the run, so
  /// the order of calls does not matter. Errors: invalid_config.
  Status set(std::string_view key, std::string_view value);
  /// Overrides a setting with a number or a bool.
  template <class Number, class = std::enable_if_t<std::is_arithmetic_v<Number>>>
  Status set(std::string_view key, Number value) {
    if constexpr (std::is_same_v<Number, bool>) {
      return set_toml(key, value ? "true" : "false");
    } else if constexpr (std::is_integral_v<Number>) {
      return set_toml(key, std::to_string(value));
    } else {
      return set_real(key, static_cast<double>(value));
    }
  }
  /// Overrides a setting with a list of texts: set("adapter.targets", {"q", "v"}).
  Status set(std::string_view key, const std::vector<std::string>& values);
  Status set(std::string_view key, std::initializer_list<std::string> values) {
    return set(key, std::vector<std::string>(values));
  }

  /// Returns the value that a run would use, as text without quotes: the one that is set, derived
  /// from other settings, or the default; empty if there is none. Errors: invalid_config (an
  /// unknown key, or a run's file that is invalid for another reason than missing notes).
  Result<std::string> get(std::string_view key) const;

  /// Checks all settings and the rules between them. The hospitals named in `with_note_source` need
  /// no `notes` key. Errors: invalid_config, with the file and line or the override.
  Status check(const std::vector<std::string>& with_note_source = {}) const;

  /// The TOML file.
  const std::filesystem::path& file() const { return file_; }
  /// The overrides as "key=value", in the order in which they apply.
  const std::vector<std::string>& overrides() const { return overrides_; }

 private:
  Config() = default;
  Status set_toml(std::string_view key, const std::string& value);
  Status set_real(std::string_view key, double value);

  std::filesystem::path file_;
  std::vector<std::string> overrides_;
};

}  // namespace hippocrypt
