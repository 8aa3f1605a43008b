#pragma once
// A hospital without its actor: data, keys, adapter, ledger and training behind three calls. The
// shell round it (actors/hospital_client) only carries frames.

#include <atomic>
#include <filesystem>
#include <memory>

#include "federation/client/backend/oracle_factory.hpp"
#include "federation/client/backend/shared_model.hpp"
#include "federation/client/evaluation/private_evaluator.hpp"
#include "federation/client/local_site.hpp"
#include "federation/client/state/durable_rounds.hpp"
#include "federation/client/training/local_trainer.hpp"
#include "federation/client/training/work_report.hpp"
#include "federation/client/training/work_slots.hpp"
#include "federation/common/crash_point.hpp"
#include "federation/common/messages.hpp"
#include "federation/common/run_settings.hpp"
#include "protocol/core/transport.hpp"

namespace hippocrypt::federation {

struct HospitalOptions {
  std::shared_ptr<const FederationConfig> config;  ///< of all; needed
  std::size_t index = 0;                           ///< which of config.hospitals
  std::filesystem::path ledger;
  std::filesystem::path run_folder;  ///< see LocalSiteOptions
  std::string run;                   ///< name stamped into the ledger
  std::filesystem::path noise_seed;  ///< see LocalSiteOptions
  /// Of config.model and config.encryption; null: the hospital opens the model itself, of which
  /// with an encrypted oracle its own part is enough (model::open_hospital_model).
  std::shared_ptr<const SharedModel> model;
  /// Where such a hospital gets hints; null: they come whole, in one message.
  std::shared_ptr<protocol::HintKeeper> hints;
  /// What the hospital has; null: notes_of(config, index).
  std::shared_ptr<const notes::NoteFile> notes;
  std::shared_ptr<WorkSlots> slots;                  ///< for whatever takes time; null: no limit
  std::shared_ptr<privacy::PldWorkspace> workspace;  ///< see LocalSiteOptions
  /// Everything secret that it draws; null: the operating system's.
  std::shared_ptr<StepRandom> random;
  LotSource lots = LotSource::seeded_by_step;
  std::filesystem::path folder;  ///< where its rounds are kept, to go on from after a crash; needed
  CrashHook on_point;
  WorkListener on_work;
  /// The user's request to stop, which ends the waits of privacy.constant_time; may be null.
  const std::atomic<bool>* interrupt = nullptr;
  std::size_t threads = 1;            ///< they change no result
  task::TokenMemo* tokens = nullptr;  ///< of `model`; may be null
  UnitScorer scorer;                  ///< without one, updates lack the counts of [evaluation]
};

class Hospital {
 public:
  /// Loads model, tokenizer and notes, opens the ledger, fetches hints from `server` (needed with
  /// the encrypted oracle only; must outlive the hospital). Errors: those of its parts.
  static Result<std::unique_ptr<Hospital>> create(HospitalOptions options,
                                                  protocol::ProductTransport* server,
                                                  const Watcher& watcher = {});

  Join join() const { return {site_->name(), site_->adapter_hash(), {}}; }
  const LocalSite& site() const { return *site_; }
  HospitalOracle& oracle() const { return *oracle_; }
  DurableRounds& rounds() const { return *rounds_; }
  /// Values of the adapter that travel.
  std::size_t adapter_size() const { return site_->start_values().size(); }

  /// What must stay as it is for this hospital to go on with a run: its settings, what its notes
  /// hold and the adapter that it starts from.
  std::vector<Setting> identity() const;

  /// What it has cost until now.
  struct Costs {
    double epsilon = 0;                          ///< with all that is on record for the data set
    double delta = 0;                            ///< of that epsilon, all parts together
    std::uint64_t bytes_up = 0, bytes_down = 0;  ///< to and from the blind server
    std::uint64_t steps = 0;                     ///< of the run
  };
  Costs costs() const;

  /// LocalSite::prepare(), the measurement for privacy.constant_time, then the held-out loss of the
  /// adapter as it starts, unless an earlier process has measured it. Errors: those of the oracle,
  /// io.
  Status measure_start(const Watcher& watcher = {});
  /// Held-out loss of what the round begins with. Errors: those of the oracle, mismatch (size),
  /// out_of_range (an adapter that is refused).
  Result<double> measure(const RoundStart& start);
  /// Never fails: what went wrong is the update's status and reason. The session fills in hospital
  /// and attempt.
  Update train(const RoundStart& start, const std::atomic<bool>& stop, const StepCallback& on_step);
  /// Held-out loss of the final adapter and what the run has cost.
  Report finish(const FinalAdapter& final);
  /// The same of a run that ended before its last round: there is no final adapter to measure.
  Report leave();
  /// The time of a step with privacy.constant_time once measure_start() has found it, or else 0.
  Seconds step_time() const {
    const ConstantTime* const time = site_->trainer().constant_time();
    return time != nullptr ? time->step_time() : Seconds{};
  }
  /// Returns the trainer's and the evaluator's warnings since the last call.
  std::vector<std::string> take_warnings();
  /// Returns the error after which its backend or engine must not be used again, if any.
  Status verdict() const;

 private:
  Hospital() = default;
  /// Held-out loss of adapter values, or of a whole global vector; `what` tells its randomness from
  /// that of other looks. Only the first and the last evaluation report their progress.
  Result<double> loss_of(const std::vector<float>& values, const std::string& what,
                         std::uint32_t round, WorkKind kind);
  Result<double> loss_of_global(const std::vector<float>& global, const std::string& what,
                                std::uint32_t round, WorkKind kind);
  /// Errors: mismatch (size), those of check_incoming_adapter.
  Status check_global(const std::vector<float>& global) const;
  Result<Update> train_checked(const RoundStart& start, const std::atomic<bool>& stop,
                               const StepCallback& on_step);
  Result<Update> train_and_evaluate(const RoundStart& start, const std::atomic<bool>& stop,
                                    const StepCallback& on_step);
  Status start_constant_time(const Watcher& watcher);
  Report account() const;
  DurableRounds::Traffic traffic() const { return {oracle_->bytes_up(), oracle_->bytes_down()}; }

  std::unique_ptr<HospitalOracle> oracle_;
  std::unique_ptr<LocalSite> site_;  // after the oracle that it uses
  std::unique_ptr<DurableRounds> rounds_;
  std::unique_ptr<PrivateEvaluator> evaluator_;  ///< null without [evaluation]
  std::shared_ptr<WorkSlots> slots_;             ///< null: no limit
  WorkListener on_work_;
  const std::atomic<bool>* interrupt_ = nullptr;
  Report report_;
  bool is_measured_ = false;  ///< by an earlier process
};

}  // namespace hippocrypt::federation
