#pragma once
// How a hospital's own model compares with the study's and with staying at home, as own_model.json
// in its run's folder holds it. It is measured without noise, so it stays in the hospital.

#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>

#include "hippocrypt/result.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {

inline constexpr const char* own_model_file = "own_model.json";

struct ComparedModel {
  std::string name;  ///< "study", "alone" or "own"; "start" or "names" for a free one
  std::string run;
  double value = 0, low = 0, high = 0;
  /// These give what the own model gains over this one, with a paired 95 % interval.
  double gain = 0, gain_low = 0, gain_high = 0;
};

struct OwnModelComparison {
  std::string measure;
  std::uint64_t notes = 0, patients = 0;
  std::vector<ComparedModel> models = {};  ///< The own model comes last.
  /// Is what the hospital has without any training: a public start, or the labels' names.
  std::optional<ComparedModel> free = {};

  const ComparedModel& recommended() const;
  /// Returns the table, followed by the recommendation.
  privacy::Passage passage() const;
  nlohmann::ordered_json json() const;
};

/// Errors: io.
Status save_own_model(const std::filesystem::path& run_folder, const OwnModelComparison& result);
/// Returns nothing for any other run. Errors: io, malformed, unsupported (another version).
Result<std::optional<OwnModelComparison>> load_own_model(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::app
