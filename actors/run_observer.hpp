#pragma once
// What the observer of a run makes of what it hears: of a simulation, of an aggregator, or of one
// hospital.

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "actors/heldout_size.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/common/messages.hpp"
#include "federation/common/round_messages.hpp"
#include "federation/common/run_record.hpp"
#include "federation/common/site_messages.hpp"
#include "federation/evaluation/evaluation_result.hpp"
#include "federation/report/metrics_writer.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::actors {

using OnEvent = std::function<void(const Event&)>;

/// Averages the losses that are finite.
struct MeanLoss {
  double sum = 0;
  std::size_t count = 0;

  void add(double loss);
  double mean() const { return count > 0 ? sum / static_cast<double>(count) : events::unknown; }
};

/// Returns the last event of a run, without its failing hospitals.
events::RunEnd run_end(const federation::RunRecord& record, const Status& outcome);

/// Adds what the settings do not say: whether the run has begun from another run's adapter.
federation::EvaluationResult with_origin(federation::EvaluationResult result,
                                         const std::filesystem::path& run_folder);

class RunObserver {
 public:
  RunObserver(const std::filesystem::path& run_folder, federation::RunRecord& record,
              OnEvent on_event);

  /// The run begins, or goes on.
  void begin(const federation::metrics::RunStart& start);
  /// Takes whatever a Heard holds.
  template <class... Messages>
  void hear(const std::variant<Messages...>& heard) {
    std::visit([this](const auto& message) { take(message); }, heard);
  }
  /// Completes an event with the mean losses of its round, writes it and passes it on.
  void take(Event event);
  /// Errors: io (some event could not be written).
  Status status() const { return metrics_.status(); }
  /// Puts into the record how many rounds the finished run has trained, and keeps its evaluation
  /// beside the adapter. Errors: io, those of federation::with_history.
  Status keep_evaluation(const federation::FederationConfig& config);
  /// Writes the final adapter, which must be there, into the run's folder with its statement, and
  /// names it in the record. Errors: those of federation::read_origin and write_adapter.
  Status keep_adapter(const federation::FederationConfig& config, model::LoraAdapter start,
                      federation::StatedRun run);
  /// The run has ended as the record says: tells so, and saves the record. Errors: those of
  /// save_run_record, else that of `outcome`.
  Status end(const Status& outcome);
  /// The aggregator's actor ended, whatever it said before.
  void lose_aggregator(const std::string& reason);
  /// Every hospital has reported, and the last adapter is there or the aggregator has said why
  /// there is none; or the aggregator is gone.
  bool done() const;

  const std::optional<std::vector<float>>& final_adapter() const { return final_; }
  /// Lets other values be the run's result.
  void replace_final_adapter(std::vector<float> values) { final_ = std::move(values); }
  const HeldoutSizes& heldout_sizes() const { return heldout_sizes_; }
  /// Why the aggregator stopped early, or empty.
  const std::string& aggregator_failure() const { return aggregator_failure_; }
  std::uint32_t rounds() const { return record_.rounds; }
  bool are_budgets_spent() const { return are_budgets_spent_; }

 private:
  struct Heldout {
    std::uint32_t round = 0;
    double loss = 0;
  };
  void take(const federation::Report& report);
  /// Where the aggregator's actor is in another process, this is all that is heard of a round.
  void take(const federation::RoundSummary& summary);
  void take(const federation::FinalAdapter& final) { final_ = final.values; }
  void take(const federation::FinalEvaluation& final) { evaluation_ = final.document; }
  void take(const federation::RunOrigin& origin);
  void take(const HeldoutSize& size) { heldout_sizes_[size.hospital] = size; }
  void take(const Error& error) { are_budgets_spent_ = error.code == Errc::budget_exhausted; }
  // For others to act on.
  void take(const federation::RunEnded&) {}
  void take(const federation::Welcome&) {}
  void take(const federation::BudgetStatement&) {}
  void take(const MeasuredAdapter&) {}
  void tell(const federation::metrics::Event& event);
  /// The mean over the round's hospitals; their steps are forgotten.
  double take_mean_loss();
  double mean_heldout_loss(std::uint32_t round) const;

  std::filesystem::path run_folder_;
  federation::RunRecord& record_;
  OnEvent on_event_;
  federation::metrics::MetricsWriter metrics_;
  std::map<std::string, MeanLoss> losses_;  ///< of the round's steps, by hospital
  std::map<std::string, Heldout> heldout_;  ///< the last look, by hospital
  HeldoutSizes heldout_sizes_;
  std::set<std::string> reported_;
  std::optional<std::vector<float>> final_;
  Bytes evaluation_;
  std::string aggregator_failure_;
  bool is_aggregator_lost_ = false, are_budgets_spent_ = false;
};

}  // namespace hippocrypt::actors
