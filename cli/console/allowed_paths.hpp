#pragma once
// Internal to cli/console: which files and folders a request may name.

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// Whoever has the link has started the console and may name any path. Requests with the password,
/// and uploaded configurations, are confined. Paths count as what their symbolic links lead to.
class AllowedPaths {
 public:
  struct Options {
    bool has_password = false;
    std::filesystem::path runs;
    std::vector<std::filesystem::path> readable;  ///< besides the console's own folder
    std::vector<std::filesystem::path> secrets;   ///< never allowed, nor is a folder around them
  };
  enum class Purpose : std::uint8_t { notes, model, adapter, config, cache };

  explicit AllowedPaths(Options options);

  /// Checks a path as a flag would give it. Errors: invalid_config.
  Status check(const std::string& name, Purpose purpose) const;
  /// Checks a KEY=VALUE that `init` will write and load, which opens the inputs that it names.
  /// Errors: invalid_config.
  Status check_setting(const std::string& setting) const;
  /// Whoever has only the password must not make this machine contact another.
  Status check_address(const std::string& url) const;
  /// Loads a configuration and checks every path in it. Errors: invalid_config.
  Result<federation::FederationConfig> load(const std::filesystem::path& file) const;
  /// Whether the paths in this configuration are confined.
  bool confines(const std::filesystem::path& file) const;
  static bool is_upload(const std::filesystem::path& file);
  const Options& options() const { return options_; }

 private:
  bool allows(const std::filesystem::path& path, Purpose purpose) const;
  Status check_tree(const std::filesystem::path& path, Purpose purpose) const;
  Status check_loaded(const federation::FederationConfig& config) const;

  Options options_;
};

}  // namespace hippocrypt::cli
