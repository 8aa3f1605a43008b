#pragma once
// A hospital without its actor: data, keys, adapter, ledger and training behind three calls. The
// shell round it (actors/hospital_client) only carries frames, and `train` only keeps checkpoints.

#include <atomic>
#include <filesystem>
#include <memory>

#include "federation/client/backend/oracle_factory.hpp"
#include "federation/client/backend/shared_model.hpp"
#include "federation/client/evaluation/paired_losses.hpp"
#include "federation/client/evaluation/private_evaluator.hpp"
#include "federation/client/local_site.hpp"
#include "federation/client/state/durable_rounds.hpp"
#include "federation/client/training/solo_trainer.hpp"
#include "federation/client/training/work_slots.hpp"
#include "federation/common/crash_point.hpp"
#include "federation/common/messages.hpp"
#include "federation/common/run_settings.hpp"
#include "federation/protocol/core/transport.hpp"
#include "hippocrypt/events.hpp"

namespace hippocrypt::federation {

/// The site's `random` also encrypts.
struct HospitalOptions : LocalSiteOptions {
  /// Of config.model and config.encryption; null: the hospital opens the model itself, of which
  /// with an encrypted oracle its own part is enough (model::open_hospital_model).
  std::shared_ptr<const SharedModel> model;
  /// Where such a hospital gets hints; null: they come whole, in one message.
  std::shared_ptr<protocol::HintKeeper> hints;
  HospitalResources resources;
  std::shared_ptr<WorkSlots> slots;  ///< for whatever takes time; null: no limit
  std::filesystem::path folder;  ///< where its rounds are kept, to go on from after a crash; needed
  CrashHook on_point;
  /// The user's request to stop, which ends the waits of privacy.constant_time; may be null.
  const std::atomic<bool>* interrupt = nullptr;

  /// Returns the options of a hospital whose ledger, secrets and rounds are those of a run's
  /// folder.
  static HospitalOptions in_run(std::shared_ptr<const FederationConfig> config, std::size_t index,
                                const std::filesystem::path& run_folder);
};

class Hospital {
 public:
  /// Loads model, tokenizer and notes, opens the ledger, fetches hints from `server` (needed with
  /// the encrypted oracle only; must outlive the hospital). Errors: those of its parts.
  static Result<std::unique_ptr<Hospital>> create(HospitalOptions options,
                                                  protocol::ProductTransport* server,
                                                  const Watcher& watcher = {});

  /// Does the same with a plan that was made for options.model.
  static Result<std::unique_ptr<Hospital>> create(HospitalOptions options, LocalPlan plan,
                                                  protocol::ProductTransport* server);

  Join join() const { return {site_->name(), site_->adapter_hash(), {}}; }
  LocalSite& site() const { return *site_; }
  HospitalOracle& oracle() const { return *oracle_; }
  DurableRounds& rounds() const { return *rounds_; }
  /// Values of the adapter that travel.
  std::size_t adapter_size() const { return site_->start_values().size(); }

  /// What must stay as it is for this hospital to go on with a run: its settings, what its notes
  /// hold and the adapter that it starts from.
  std::vector<Setting> identity() const;

  /// Returns the event of a round with what the hospital has cost: epsilon and steps until now, and
  /// the bytes of the blind server since `before`.
  events::Hospital round_event(std::uint32_t round, DurableRounds::Traffic before) const;
  DurableRounds::Traffic traffic() const { return {oracle_->bytes_up(), oracle_->bytes_down()}; }

  /// Calls LocalSite::prepare(), and measures a step for privacy.constant_time. Errors: those of
  /// the oracle, io.
  Status prepare(const Watcher& watcher);
  /// Calls prepare(), then keeps the held-out loss of the adapter as it starts, unless an earlier
  /// process has measured it. Errors: as above.
  Status measure_start(const Watcher& watcher = {});
  /// Returns the held-out loss of adapter values; `round` is 0 before and after training, and only
  /// then is progress reported. Errors: those of the oracle.
  Result<double> loss_of(const std::vector<float>& values, WorkKind kind, std::uint32_t round = 0);
  /// Returns nothing before the final loss is measured, or without HospitalResources::pairs_losses.
  std::vector<task::PatientLosses> patient_losses() const;
  /// Errors: mismatch (size), those of check_incoming_adapter.
  Status check_global(const std::vector<float>& global) const;
  /// Held-out loss of what the round begins with. Errors: those of the oracle, mismatch (size),
  /// out_of_range (an adapter that is refused).
  Result<double> measure(const RoundStart& start);
  /// Never fails: what went wrong is the update's status and reason. The session fills in hospital
  /// and attempt.
  Update train(const RoundStart& start, const std::atomic<bool>& stop, const StepCallback& on_step);
  /// Takes note that a round is over, and whether this hospital is in its sum.
  void settle(std::uint32_t round, bool counted);
  /// Takes the rest of the run's steps without an aggregator, as train_solo does.
  Status train_alone(std::vector<float>& values, const StepCallback& on_step,
                     const std::function<Status()>& keep, const BeforeRound& before_round);
  /// Returns null without [evaluation].
  PrivateEvaluator* evaluator() const { return evaluator_.get(); }
  /// Ends a run that may stop on its private scores, by charging what is left of its plan. Epsilon
  /// is proved only for the whole plan, so no later run may spend that part. finish() calls it.
  /// Errors: those of LocalTrainer::pay_for_rest and PrivateEvaluator::pay_for_rest.
  Status pay_for_plan();
  /// Held-out loss of the final adapter and what the run has cost.
  Report finish(const FinalAdapter& final);
  /// The same of a run that ended before its last round: there is no final adapter to measure.
  Report leave();
  /// Deletes what is stored only for further steps. finish() calls it.
  void end_run();
  /// The time of a step with privacy.constant_time once measure_start() has found it, or else 0.
  Seconds step_time() const {
    const ConstantTime* const time = site_->trainer().constant_time();
    return time != nullptr ? time->step_time() : Seconds{};
  }
  /// Returns the trainer's and the evaluator's warnings since the last call.
  std::vector<Notice> take_warnings();
  /// Returns the error after which its backend or engine must not be used again, if any.
  Status verdict() const;

 private:
  Hospital() = default;
  Result<LossSum> sum_losses(const std::vector<float>& values, WorkKind kind, std::uint32_t round);
  /// The losses of single tokens are never stored, so a resumed run needs a further evaluation. If
  /// that fails, the verdict compares the means.
  void measure_start_again();
  Result<double> loss_of_global(const std::vector<float>& global, WorkKind kind,
                                std::uint32_t round);
  /// Keeps the adapter of round 1 with its held-out loss, if it is not the expected one. The
  /// aggregator alone decides that, so the further evaluation tells it nothing new.
  Status adopt_start(const RoundStart& start);
  Result<Update> train_checked(const RoundStart& start, const std::atomic<bool>& stop,
                               const StepCallback& on_step);
  Result<Update> train_and_evaluate(const RoundStart& start, const std::atomic<bool>& stop,
                                    const StepCallback& on_step);
  /// Puts a share in the place of the update's values. Errors: io.
  Status attach_share(const RoundStart& start, Update& update);
  void use_step_capacity();
  void report_step(std::uint64_t round, std::uint64_t step, std::uint64_t tokens) const;
  Report account() const;

  std::unique_ptr<HospitalOracle> oracle_;
  std::unique_ptr<LocalSite> site_;  // after the oracle that it uses
  std::unique_ptr<DurableRounds> rounds_;
  std::unique_ptr<PrivateEvaluator> evaluator_;  ///< null without [evaluation]
  std::shared_ptr<WorkSlots> slots_;             ///< null: no limit
  WorkListener on_work_;
  const std::atomic<bool>* interrupt_ = nullptr;
  std::filesystem::path run_folder_, folder_;
  Report report_;
  std::optional<PairedLosses> paired_;
  bool is_measured_ = false;  ///< by an earlier process
};

}  // namespace hippocrypt::federation
