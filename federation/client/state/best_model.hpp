#pragma once
// Chooses the result of `train`, `simulate` and `finish` by the held-out loss, in a run without
// noise. The choice depends on exact losses, so a private run must never use this.

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "federation/common/run_record.hpp"

namespace hippocrypt::federation {

inline constexpr const char* best_model_file = "best.state";

/// Holds a hospital's held-out loss of the adapter that `round` rounds have trained.
struct MeasuredAdapter {
  std::string hospital;
  std::uint32_t round = 0;
  double loss = 0;
  std::vector<float> values;
};

class BestModel {
 public:
  /// Reads what an earlier process has kept in the run's folder. Returns nothing unless `config`
  /// keeps the best model. Errors: io, those of decode_checkpoint; mismatch (not `size` values).
  static Result<std::optional<BestModel>> open(const FederationConfig& config,
                                               const std::filesystem::path& run_folder,
                                               std::size_t size);
  /// Reads what a stopped run without noise has kept, if anything. Errors: io, those of
  /// decode_checkpoint.
  static Result<BestModel> read(const std::filesystem::path& run_folder,
                                std::uint32_t steps_per_round);

  /// Keeps an adapter that so many hospitals have measured, if it is the best so far. The start and
  /// losses that are not finite are never kept. Errors: io.
  Status take(const MeasuredAdapter& measured, std::size_t hospitals);
  /// Returns whether evaluation.patience has run out, so that training should end.
  bool has_enough() const { return has_enough_; }
  /// Returns the mean final loss of those hospitals whose losses count.
  double last_loss(const RunRecord& record) const;
  /// Returns whether values() is the result, and then gives `record` its round and its losses.
  /// However a run ends, that is so if patience has run out, or if the newest loss is higher.
  bool choose(double newest_loss, RunRecord& record) const;

  std::uint32_t round() const { return round_; }
  const std::vector<float>& values() const { return values_; }

 private:
  using Losses = std::map<std::string, double>;  ///< by hospital

  BestModel() = default;
  Status keep(const MeasuredAdapter& measured, Losses losses);

  std::filesystem::path file_;
  std::uint32_t steps_per_round_ = 1;
  std::uint64_t rounds_of_patience_ = 0;  ///< 0: it never stops
  std::uint32_t round_ = 0;
  Losses losses_;
  std::vector<float> values_;
  std::map<std::uint32_t, Losses> incomplete_;  ///< by round, until all hospitals have measured
  bool has_enough_ = false;
};

}  // namespace hippocrypt::federation
