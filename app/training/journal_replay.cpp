#include "app/training/journal_replay.hpp"

#include <fmt/format.h>

#include "app/inference/session/adapter_source.hpp"
#include "app/inference/session/run_checkpoint.hpp"
#include "base/file.hpp"
#include "base/parallel.hpp"
#include "federation/client/backend/shared_model.hpp"
#include "federation/client/features/feature_store.hpp"
#include "federation/client/state/checkpoint_store.hpp"
#include "federation/client/state/step_journal.hpp"
#include "federation/client/training/incoming_adapter.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

/// Computes it from public text, as the run did. Where a blind server or an engine has done that,
/// the local int8 backend gives nearly the same matrix.
Result<std::vector<float>> whitening_from_model(federation::FederationConfig config,
                                                const model::LoraAdapter& first) {
  if (config.encryption.oracle != federation::OracleKind::plain_fp32)
    config.encryption.oracle = federation::OracleKind::plain_int8;
  HIPPOCRYPT_TRY(auto bundle, federation::open_run_model(config));
  HIPPOCRYPT_TRY(const auto base,
                 federation::SharedModel::create(config.encryption, std::move(bundle)));
  const std::size_t threads = machine_threads();
  const auto backend =
      federation::HospitalOracle::create(config.encryption, base->oracle, nullptr, threads);
  HIPPOCRYPT_TRY(const auto text, federation::whitening_text(config, base->codec(), base->config));
  config.hospitals.resize(1);
  HIPPOCRYPT_TRY(
      const auto store,
      federation::FeatureStore::open(
          {config, base->config, *base->weights, *backend, first, {}, {}, text, {}, threads}));
  return std::vector<float>{std::from_range, store->whitening().matrix.values()};
}

/// Moves the state of the checkpoint `file` by the journal beside it.
Status replay_steps(const std::filesystem::path& file, const std::string& base_model,
                    RunCheckpoint& run) {
  federation::Checkpoint& state = run.state;
  federation::FederationConfig& config = run.config;
  config.model.path = base_model;
  model::LoraAdapter adapter = run.first;
  HIPPOCRYPT_TRY(auto optimizer,
                 federation::AdapterOptimizer::create(config, adapter, config.privacy.clip));
  HIPPOCRYPT_TRY_VOID(optimizer.restore(std::move(state.optimizer),
                                        std::max<std::uint64_t>(state.steps_done, 1) - 1));
  std::vector<float> whitening;
  if (auto kept = federation::load_checkpoint(file.parent_path() / federation::whitening_file))
    whitening = std::move(kept->values);
  const auto apply = [&](const federation::JournalRecord& record) -> Status {
    if (record.update.size() != optimizer.gradient_size(record.step))
      return Error{Errc::mismatch, "the journal's update does not have the adapter's size"};
    if (whitening.empty() && optimizer.phases().at(record.step).has_public_whitening()) {
      HIPPOCRYPT_TRY_VOID(check_base_model(file.string(), base_model));
      HIPPOCRYPT_TRY(whitening, whitening_from_model(config, run.first));
    }
    optimizer.step(record.step, record.update, state.values, whitening);
    federation::finish_selection(config, adapter.config(), record.step, 1, state.values);
    state.clip = record.clip;
    state.steps_done = record.step + 1;
    return federation::check_converging(state.values);
  };
  HIPPOCRYPT_TRY_VOID(federation::StepJournal::open(
      file.parent_path() / federation::step_journal_file,
      federation::journal_identity(state.settings), state.steps_done, apply));
  state.optimizer = optimizer.state();
  return {};
}

}  // namespace

Status apply_journal(const std::filesystem::path& run_folder, const std::string& base_model) {
  const auto journal = run_folder / "checkpoints" / federation::step_journal_file;
  if (!is_there(journal)) return {};
  HIPPOCRYPT_TRY(const auto file, newest_kept_file(run_folder));
  HIPPOCRYPT_TRY(const auto shape, model::open_config(base_model));
  HIPPOCRYPT_TRY(RunCheckpoint run, open_run_checkpoint(file, shape));
  // A damaged journal counts 0 steps, and is reported by the replay.
  const std::uint64_t kept = federation::StepJournal::steps_kept(journal);
  if (kept > 0 && kept <= run.state.steps_done) return {};
  if (const Status applied = replay_steps(file, base_model, run); !applied) {
    return applied.error().with_detail(fmt::format(
        "the steps after the last checkpoint cannot be applied: {}; to finish without them, "
        "delete {}",
        applied.error().detail, journal.string()));
  }
  // The journal stays. A process that is killed from here on finds its steps in the checkpoint.
  return federation::CheckpointStore{file.parent_path(), UINT32_MAX}.save(run.state);
}

}  // namespace hippocrypt::app
