#pragma once
// A training in the events that the metrics of every run have, so that reports, lists and pages
// show it like a federation.

#include <chrono>
#include <optional>

#include "app/training/train_run.hpp"
#include "federation/client/training/local_trainer.hpp"
#include "federation/report/metrics_writer.hpp"
#include "privacy/ledger/ledger_entry.hpp"

namespace hippocrypt::app {

class TrainEvents {
 public:
  /// `options` must outlive it.
  explicit TrainEvents(const TrainOptions& options);

  /// Passes the event to the listener and, after begin(), appends it to metrics.jsonl.
  void tell(const Event& event);
  /// Tells a line for people, as a warning if it is one.
  void note(const std::string& line);

  /// The training begins, or goes on after these steps.
  void begin(const std::filesystem::path& folder, const std::string& run, std::uint64_t steps_done,
             privacy::NeighbouringRelation relation);
  void add(const federation::StepReport& report);
  /// Tells the means of the steps since the last call.
  void end_interval(double epsilon);
  /// Keeps the held-out loss that the round under way began with, for that round's events.
  void set_heldout_loss(double loss) { heldout_loss_ = loss; }
  /// With its last step a round ends.
  bool ends_round(std::uint64_t step) const;
  /// `so_far`: epsilon, steps and bytes of the whole training.
  void end_round(const federation::metrics::Hospital& so_far);
  void end(const federation::RunRecord& record);
  /// Errors: io (some line could not be written).
  Status status() const { return out_ ? out_->status() : Status{}; }

 private:
  /// Averages the losses of batches that were not empty.
  struct MeanLoss {
    double sum = 0;
    std::size_t count = 0;

    void add(double loss);
    /// Returns the mean, and starts anew.
    double take();
  };

  const federation::FederationConfig& config_;
  const federation::HospitalConfig& hospital_;
  const std::function<void(const Event&)>& on_event_;
  std::optional<federation::metrics::MetricsWriter> out_;
  federation::metrics::Hospital before_;  ///< of the whole training, when the round began
  std::chrono::steady_clock::time_point began_, interval_began_;
  MeanLoss round_loss_, interval_loss_;
  double heldout_loss_ = events::unknown;
  events::LogInterval interval_;
  std::size_t interval_tokens_ = 0;
};

}  // namespace hippocrypt::app
