#include "federation/client/state/durable_steps.hpp"

#include "base/file.hpp"
#include "federation/client/state/checkpoint_store.hpp"

namespace hippocrypt::federation {

Result<std::unique_ptr<DurableSteps>> DurableSteps::open(LocalSite& site, const Terms& terms,
                                                         std::vector<float>& values) {
  std::uint64_t taken = 0;
  const auto take_again = [&](const JournalRecord& record) -> Status {
    if (record.step >= terms.end_step) return {};
    HIPPOCRYPT_TRY_VOID(site.trainer().replay(record.step, record.update, values));
    site.engine().restore_clip(record.clip);
    ++taken;
    return check_converging(values);
  };
  HIPPOCRYPT_TRY(auto journal, StepJournal::open(terms.journal, terms.identity, terms.first_step,
                                                 take_again, terms.on_stage));
  return std::unique_ptr<DurableSteps>{new DurableSteps{site, std::move(journal), taken}};
}

Result<std::unique_ptr<DurableSteps>> DurableSteps::open_alone(
    LocalSite& site, const std::filesystem::path& checkpoints, const std::vector<Setting>& settings,
    const privacy::LotStageHook& on_stage, std::vector<float>& values) {
  const std::uint64_t first = site.trainer().steps_done();
  if (site.model().phases.at(first).has_public_whitening()) {
    Checkpoint whitening;
    whitening.values.assign_range(site.model().whitening().matrix.values());
    HIPPOCRYPT_TRY_VOID(write_file_atomically(checkpoints / whitening_file, encode(whitening)));
  }
  const RunConfig& run = site.config().run;
  return open(site,
              {checkpoints / step_journal_file, journal_identity(settings), first,
               std::uint64_t{run.rounds} * run.steps_per_round, on_stage},
              values);
}

DurableSteps::DurableSteps(LocalSite& site, StepJournal journal, std::uint64_t taken_again)
    : site_{site}, journal_{std::move(journal)}, taken_again_{taken_again} {
  site_.trainer().keep_updates([this](std::uint64_t step, std::span<const float> update,
                                      double clip) { return journal_.append(step, update, clip); });
}

}  // namespace hippocrypt::federation
