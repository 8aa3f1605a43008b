#pragma once
// The line that shows a run's step, tokens a second and time left, for simulate, train and join.

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>

#include "base/phase_timer.hpp"
#include "cli/support/progress.hpp"
#include "federation/client/training/work_report.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::cli {

/// Describes the LoRA rounds that follow those of a head. Their time is forecast from that of the
/// features, since the head's own steps take next to none.
struct LoraPhase {
  std::uint32_t first_round = 0;  ///< 0: there is no such phase
  double steps = 0, sampling_rate = 0;
  double most_step_tokens = 0;  ///< of one hospital
  double token_cost = 0;        ///< of a token in a step, in that of a token's features

  static LoraPhase of(const federation::FederationConfig& config);
};

/// Sums the reports of the hospitals in this process. Any thread may call it.
class TrainingDisplay {
 public:
  /// Shows that the run is being prepared. `progress` must outlive the display, and `now` returns
  /// seconds.
  TrainingDisplay(Progress& progress, std::size_t hospitals, std::uint32_t rounds,
                  std::function<double()> now = steady_seconds, LoraPhase lora = {});

  void hear(const federation::WorkReport& report);

 private:
  /// Holds the figures of the evaluation or the training that is under way.
  struct Phase {
    federation::WorkKind kind = federation::WorkKind::loss_before;
    double began = 0;
    std::uint64_t tokens = 0;
    std::uint32_t round = 0;
    std::uint64_t steps_timed = 0;  ///< It leaves out the steps of an earlier process.
    std::map<std::size_t, federation::WorkReport> latest = {};  ///< By hospital, of `round`.
  };
  void show_training(std::uint64_t steps_per_round);
  void show_evaluation();
  void show_features(const federation::WorkReport& report);
  double share_of(const Phase& phase) const;

  Progress& progress_;
  const std::size_t hospitals_;
  const std::uint32_t rounds_;
  const std::function<double()> now_;
  const LoraPhase lora_;
  std::mutex mutex_;
  std::optional<Phase> features_, phase_;
  std::optional<double> lora_seconds_, scoring_began_;
};

}  // namespace hippocrypt::cli
