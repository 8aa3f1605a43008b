#pragma once
// What the observer of a run makes of what it hears: its events, its record and its result. Every
// driver has one: `train`, a simulation, an aggregator, and a hospital that has joined.

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <variant>
#include <vector>

#include "actors/heldout_size.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/client/state/best_model.hpp"
#include "federation/common/messages.hpp"
#include "federation/common/round_messages.hpp"
#include "federation/common/run_record.hpp"
#include "federation/common/site_messages.hpp"
#include "federation/evaluation/evaluation_result.hpp"
#include "federation/report/metrics_writer.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::actors {

using OnEvent = std::function<void(const Event&)>;

/// An Error is why a hospital cannot take part (any longer), or why the run has stopped.
using Heard = std::variant<federation::Report, Event, federation::RoundSummary,
                           federation::FinalAdapter, federation::RunEnded, federation::Welcome,
                           federation::BudgetStatement, federation::FinalEvaluation,
                           federation::RunOrigin, HeldoutSize, federation::MeasuredAdapter, Error>;

/// Averages the losses that are finite.
struct MeanLoss {
  double sum = 0;
  std::size_t count = 0;

  void add(double loss);
  double mean() const { return count > 0 ? sum / static_cast<double>(count) : events::unknown; }
};

/// Writes the private scores that have chosen a run's adapter beside it. Without any, it removes
/// those of an earlier result, which a run that was out of budget may have left. Errors: io.
Status keep_scores(const std::filesystem::path& run_folder,
                   std::optional<federation::EvaluationResult> scores);

class RunObserver {
 public:
  RunObserver(const std::filesystem::path& run_folder, federation::RunRecord& record,
              OnEvent on_event);

  void hear(const Heard& heard);
  /// Completes an event with the mean losses of its round, writes it and passes it on.
  void take(Event event);
  /// Errors: io (some event could not be written).
  Status status() const { return metrics_.status(); }
  /// Puts into the record how many rounds the finished run has trained, and keeps its evaluation
  /// beside the adapter. Errors: io, those of federation::with_history.
  Status keep_evaluation(const federation::FederationConfig& config);
  /// Writes the final adapter, which it must have heard, into the run's folder with its statement,
  /// and names it in the record. Errors: those of federation::read_origin and write_adapter.
  Status keep_adapter(const federation::FederationConfig& config, model::LoraAdapter start,
                      federation::StatedRun run);
  /// Tells how the run has ended, and saves the record. An error fails an unfinished run, unless it
  /// is a request to stop or `is_pause`. Errors: those of save_run_record, else that of `outcome`.
  Status end(const Status& outcome, bool is_pause = false);
  /// The aggregator's actor ended, whatever it said before.
  void lose_aggregator(const std::string& reason);
  /// Every hospital has reported, and the last adapter is there or the aggregator has said why
  /// there is none; or the aggregator is gone.
  bool done() const;

  const std::optional<std::vector<float>>& final_adapter() const { return final_; }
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
  /// Where no aggregator's actor is in this process, this is all that is heard of a round.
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
  void take(const federation::MeasuredAdapter&) {}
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
