#pragma once
// The adapter that a study's terms name as the start of its run. The aggregator and each hospital
// keep its history beside their settings, and take part in no run that begins with another.

#include <filesystem>
#include <optional>

#include "federation/adapter/adapter_statement.hpp"

namespace hippocrypt::federation {

class AgreedStart {
 public:
  /// Is the start that the coordinator has announced, or the one that a hospital has accepted.
  static AgreedStart announced(const std::filesystem::path& settings_file);
  static AgreedStart accepted(const std::filesystem::path& settings_file);

  /// `start` is empty if the terms name none. Errors: io.
  Status keep(const AdapterStatement& start) const;
  /// Returns nothing if the party has no terms, or has those of an earlier release. Errors: io,
  /// malformed, unsupported.
  Result<std::optional<AdapterStatement>> read() const;

  /// Returns whether a run may begin with `start`. It may also begin afresh, which costs less, and
  /// the run in `begun` keeps its start. Errors: those of read.
  Result<bool> allows(const AdapterStatement& start,
                      const std::optional<std::filesystem::path>& begun) const;

 private:
  explicit AgreedStart(std::filesystem::path file) : file_{std::move(file)} {}

  std::filesystem::path file_;
};

}  // namespace hippocrypt::federation
