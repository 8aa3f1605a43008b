#include "actors/processes/aggregator_run.hpp"

#include "federation/adapter/adapter_record.hpp"
#include "federation/adapter/early_end.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/common/run_name.hpp"

namespace hippocrypt::actors {
namespace {

/// Why the run of this name cannot go on.
Error ended_name(const std::string& why) {
  return {Errc::invalid_config, why +
                                    "; a new run spends the hospitals' privacy budgets again, so "
                                    "give it a new name: --run NAME"};
}

/// The run of the configured name, which begins if there is none yet.
Result<OpenRun> open_named_run(const AggregatorProcessOptions& options) {
  auto config = options.config;
  const std::string name = options.run.empty() ? config.run.name : options.run;
  const auto settings = federation::federation_settings(config);
  const auto open = federation::newest_run_of(options.runs, name);
  if (!open) {
    config.run.name = federation::name_of_new_run(name);
    return open_run(config, settings, options.runs, std::nullopt);
  }
  const auto before = federation::load_run_record(*open);
  if (before && before->status == federation::RunStatus::finished) {
    Error ended = ended_name(open->string() + " has finished");
    ended.detail += "; --resume RUN hands out its adapter to hospitals that missed the end";
    return ended;
  }
  auto run = open_run(config, settings, options.runs, open);
  if (run || run.error().code != Errc::mismatch) return run;
  return ended_name(open->string() + " has not finished, and " + run.error().detail);
}

/// `closed` counts the rounds in the journal, with the one that only evaluates.
Status end_where_it_stands(const std::filesystem::path& folder, std::uint32_t closed) {
  HIPPOCRYPT_TRY(const auto record, federation::load_run_record(folder));
  if (record.status == federation::RunStatus::finished) return {};
  if (closed == 0 || record.rounds_planned == 0) {
    return Error{
        Errc::not_found,
        folder.string() + " has no trained model; resume the run until a round is complete"};
  }
  return closed > record.rounds_planned ? Status{} : federation::mark_early_end(folder, closed);
}

}  // namespace

Result<OpenRun> open_aggregator_run(const AggregatorProcessOptions& options) {
  HIPPOCRYPT_TRY_VOID(options.may_continue);
  HIPPOCRYPT_TRY(auto run,
                 options.resume
                     ? open_run(options.config, federation::federation_settings(options.config),
                                options.runs, options.resume, true)
                     : open_named_run(options));
  HIPPOCRYPT_TRY(const auto saved, run.journal->load());
  const std::uint32_t closed = saved ? saved->round : 0;
  if (options.finishes) HIPPOCRYPT_TRY_VOID(end_where_it_stands(run.result.run_folder, closed));
  HIPPOCRYPT_TRY_VOID(keep_origin_of(run, options.continues));
  HIPPOCRYPT_TRY_VOID(federation::keep_adapter_record(
      options.config.task, options.config.model.path, run.result.run_folder));
  HIPPOCRYPT_TRY_VOID(federation::keep_start(options.config, run.result.run_folder));
  auto& record = run.result.record;
  for (auto& hospital : record.hospitals) hospital.ledger.clear();  // it stays there
  HIPPOCRYPT_TRY_VOID(federation::save_run_record(run.result.run_folder, record));
  return run;
}

}  // namespace hippocrypt::actors
