#pragma once
// A training in the events that the metrics of every run have, so that reports, lists and pages
// show it like a federation.

#include "app/training/train_run.hpp"
#include "federation/client/training/local_trainer.hpp"
#include "federation/report/metrics_writer.hpp"

namespace hippocrypt::app {

class TrainEvents {
 public:
  /// Appends to `file`.
  TrainEvents(const std::filesystem::path& file, const TrainOptions& options,
              const std::string& run);

  /// The training begins, or goes on after these steps.
  void begin(std::uint64_t steps_done);
  void add(const federation::StepReport& report);
  /// With its last step a round ends.
  bool ends_round(std::uint64_t step) const;
  /// `so_far`: epsilon, steps and bytes of the whole training.
  void end_round(const federation::metrics::Hospital& so_far);
  void end(const federation::RunRecord& record);

 private:
  const federation::FederationConfig& config_;
  const federation::HospitalConfig& hospital_;
  federation::metrics::MetricsWriter out_;
  federation::metrics::Hospital before_;  ///< of the whole training, when the round began
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  double loss_sum_ = 0;
  std::size_t losses_ = 0;
};

}  // namespace hippocrypt::app
