#pragma once
// The adapter with the lowest held-out loss so far, in a run without noise. The choice depends on
// exact losses, so a private run must never use this.

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

inline constexpr const char* best_model_file = "best.state";

/// Holds the held-out loss of each hospital by its name.
using HospitalLosses = std::map<std::string, double>;

/// Returns NaN for no hospital.
double mean_loss(const HospitalLosses& losses);

class BestModel {
 public:
  /// Reads what an earlier process has kept in the run's folder. `config` must keep the best model.
  /// Errors: io, those of decode_checkpoint; mismatch (it has not `size` values).
  static Result<BestModel> open(const FederationConfig& config,
                                const std::filesystem::path& run_folder, std::size_t size);
  /// Reads what a stopped run without noise has kept, if anything. Errors: io, those of
  /// decode_checkpoint.
  static Result<BestModel> read(const std::filesystem::path& run_folder,
                                std::uint32_t steps_per_round);

  /// Keeps the adapter that `round` rounds have trained if it is the best so far, and returns
  /// whether training should continue. The start and losses that are not finite are never kept.
  /// Errors: io.
  Result<bool> consider(std::uint32_t round, const HospitalLosses& losses,
                        const std::vector<float>& values);
  /// Returns whether an adapter is kept whose loss is below `loss`. However a run ends, its result
  /// is the kept adapter if that beats the newest measured loss, and otherwise the last adapter.
  bool beats(double loss) const { return mean_loss(losses_) < loss; }

  std::uint32_t round() const { return round_; }
  const HospitalLosses& losses() const { return losses_; }
  const std::vector<float>& values() const { return values_; }

 private:
  BestModel() = default;

  std::filesystem::path file_;
  std::uint32_t steps_per_round_ = 1;
  std::uint64_t rounds_of_patience_ = 0;  ///< 0: it never stops
  std::uint32_t round_ = 0;
  HospitalLosses losses_;
  std::vector<float> values_;
};

}  // namespace hippocrypt::federation
