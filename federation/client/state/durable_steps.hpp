#pragma once
// Steps that survive their process: while the object lives, every noisy update of a trainer is in a
// StepJournal before it moves the adapter. Whoever goes on takes the journal's steps again.

#include <filesystem>
#include <memory>
#include <vector>

#include "federation/client/local_site.hpp"
#include "federation/client/state/step_journal.hpp"

namespace hippocrypt::federation {

class DurableSteps {
 public:
  struct Terms {
    std::filesystem::path journal;
    Hash256 identity;                            ///< of the run or round that the steps belong to
    std::uint64_t first_step = 0, end_step = 0;  ///< of the whole training, from 0
    privacy::LotStageHook on_stage;
  };
  /// Moves `values` by the steps that an earlier process had paid for. `site` outlives the object.
  /// Errors: those of StepJournal::open and LocalTrainer::replay, not_finite (training diverged).
  static Result<std::unique_ptr<DurableSteps>> open(LocalSite& site, const Terms& terms,
                                                    std::vector<float>& values);
  /// Does the same for all steps of a `train` whose checkpoints list `settings`, and keeps the
  /// whitening of its head for `finish`. Errors: also io.
  static Result<std::unique_ptr<DurableSteps>> open_alone(LocalSite& site,
                                                          const std::filesystem::path& checkpoints,
                                                          const std::vector<Setting>& settings,
                                                          const privacy::LotStageHook& on_stage,
                                                          std::vector<float>& values);
  ~DurableSteps() { site_.trainer().keep_updates({}); }
  DurableSteps(const DurableSteps&) = delete;
  DurableSteps& operator=(const DurableSteps&) = delete;

  /// Steps that were taken again.
  std::uint64_t taken_again() const { return taken_again_; }
  /// A checkpoint holds the first `steps_done` steps. Errors: io.
  Status forget(std::uint64_t steps_done) { return journal_.drop(steps_done); }

 private:
  DurableSteps(LocalSite& site, StepJournal journal, std::uint64_t taken_again);

  LocalSite& site_;
  StepJournal journal_;
  std::uint64_t taken_again_;
};

}  // namespace hippocrypt::federation
