#include "actors/simulation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <caf/all.hpp>
#include <cmath>
#include <optional>
#include <utility>

#include "actors/actor_threads.hpp"
#include "actors/observer.hpp"
#include "actors/run_observer.hpp"
#include "actors/simulated_federation.hpp"
#include "base/allocation.hpp"
#include "base/parallel.hpp"
#include "base/phase_timer.hpp"
#include "base/shell_word.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/client/backend/run_model.hpp"
#include "federation/client/data/forward_inputs.hpp"
#include "federation/client/state/ledger_statement.hpp"
#include "federation/client/state/run_leftovers.hpp"
#include "federation/client/training/simulation_workers.hpp"
#include "federation/common/run_settings.hpp"
#include "federation/report/run_start.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::actors {
namespace {

using federation::FederationConfig;

/// Prepares what no hospital could start without, so that a failure leaves no run behind.
Result<SharedStart> make_start(const SimulationOptions& options) {
  const FederationConfig& config = options.config;
  const federation::Watcher watcher{[&](const Notice& notice) { options.note(notice, "model"); },
                                    [&] { return options.stop->load(); }};
  HIPPOCRYPT_TRY(auto bundle, open_run_model(config, watcher, options.resources.engine));
  HIPPOCRYPT_TRY(auto adapter, federation::make_initial_adapter(config, bundle.model.config));
  for (const std::size_t i : config.all_hospitals()) {
    if (!config.hospitals[i].deal.pool.empty()) HIPPOCRYPT_TRY_VOID(options.resources.notes->of(i));
  }
  const std::size_t workers = simulation_workers(config, machine_threads());
  limit_heaps(workers);
  SharedStart start{std::move(adapter), model::model_fingerprint(bundle)};
  if (workers < config.hospitals.size())
    start.slots = std::make_shared<federation::WorkSlots>(workers);
  HIPPOCRYPT_TRY(start.shared, InProcessModel::create(config, std::move(bundle), options.random,
                                                      watcher.observer()));
  if (start.shared.service)
    options.note(Notice::info("backend", start.shared.server_note), "blind server");
  return start;
}

/// Lets the best model take what a hospital has measured. Hospitals without held-out notes never
/// do.
void take_measure(const federation::MeasuredAdapter& measured, federation::BestModel& best,
                  RunObserver& observer) {
  const auto measures = [](const auto& entry) { return entry.second.sequences > 0; };
  const auto hospitals = std::ranges::count_if(observer.heldout_sizes(), measures);
  if (const Status kept = best.take(measured, static_cast<std::size_t>(hospitals)); !kept)
    observer.take(federation::metrics::event_of(Notice::warning("not_saved", kept.error().detail)));
}

/// Errors: budget_exhausted when nobody took a step and somebody had no budget for it.
Status check_somebody_could_spend(const federation::RunRecord& record) {
  const auto& all = record.hospitals;
  const bool trained =
      std::any_of(all.begin(), all.end(), [](const auto& entry) { return entry.steps > 0; });
  const auto sat_out = std::find_if(all.begin(), all.end(),
                                    [](const auto& entry) { return entry.rounds_sat_out > 0; });
  if (trained || sat_out == all.end()) return {};
  if (record.rounds_planned == 0) {
    return Error{
        Errc::budget_exhausted,
        sat_out->name +
            "'s privacy budget does not allow the evaluation; "
            "lower evaluation.epsilon (for a count, count_epsilon), or use a larger budget"};
  }
  return Error{Errc::budget_exhausted, "no hospital could train: " + sat_out->name +
                                           "'s privacy budget does not allow a single round; use "
                                           "fewer steps per round, more noise or a larger budget"};
}

/// How far a run that was stopped has come, and how it goes on.
std::string way_on(const SimulationResult& result, bool can_resume = true) {
  return fmt::format("after {} of {} rounds; they are kept in {}, {} {}", result.record.rounds,
                     result.record.rounds_planned, result.run_folder.string(),
                     can_resume ? "continue with: hippocrypt simulate --resume"
                                : "keep their model with: hippocrypt finish",
                     shell_word(result.run_folder.string()));
}

/// The last adapter's loss stays on record as an event if the best one becomes the result.
void choose_result(const federation::BestModel& best, RunObserver& observer,
                   federation::RunRecord& record) {
  const double last_loss = best.last_loss(record);
  if (!best.choose(last_loss, record)) return;
  observer.hear(federation::FinalAdapter{best.values()});
  observer.take(
      events::Evaluation{std::uint64_t{record.rounds} * record.steps_per_round, last_loss});
}

Status conclude(const SimulationOptions& options, const SharedStart& start, RunObserver& observer,
                const std::optional<federation::BestModel>& best, SimulationResult& result) {
  auto& record = result.record;
  const bool anybody = std::any_of(record.hospitals.begin(), record.hospitals.end(),
                                   [](const auto& hospital) { return hospital.failure.empty(); });
  if (!anybody) {
    return Error{Errc::unavailable,
                 "every hospital failed; the first reported: " + record.hospitals.front().failure};
  }
  if (!observer.final_adapter()) HIPPOCRYPT_TRY_VOID(check_somebody_could_spend(record));
  if (!observer.aggregator_failure().empty()) {
    return Error{Errc::unavailable, "the run stopped because " + observer.aggregator_failure() +
                                        ", " + way_on(result, !observer.are_budgets_spent())};
  }
  if (best) {
    choose_result(*best, observer, record);
  } else {
    HIPPOCRYPT_TRY_VOID(observer.keep_evaluation(options.config));
  }
  HIPPOCRYPT_TRY_VOID(
      observer.keep_adapter(options.config, start.adapter,
                            federation::run_in_ledgers(options.config, record, result.run_folder)));
  federation::delete_leftovers(result.run_folder);
  result.heldout = observer.heldout_sizes();
  return {};
}

/// Besides the configuration: what must be as it was for a run to go on.
std::vector<federation::Setting> settings_of(const SimulationOptions& options,
                                             const SharedStart& start) {
  auto settings = federation::federation_settings(options.config);
  settings.push_back(federation::weights_setting(start.weights));
  return settings;
}

/// Listens until the run is over; false when the user stopped it. Errors: those of
/// SimulatedFederation::create; invalid_config (a hospital that no round could have, found before
/// the first).
Result<bool> hold_run(const SimulationOptions& options, const SharedStart& start,
                      const OpenRun& run, RunObserver& observer,
                      std::optional<federation::BestModel>& best) {
  ActorThreads threads;
  caf::scoped_actor self{threads.system};
  const auto rounds_over = std::make_shared<std::atomic<std::uint32_t>>(observer.rounds());
  const auto has_enough = std::make_shared<std::atomic<bool>>(false);
  HIPPOCRYPT_TRY(const auto actors,
                 SimulatedFederation::create(
                     threads.system, {options, run.result.run_folder, start, run.journal,
                                      caf::actor_cast<caf::actor>(self), rounds_over, has_enough}));
  self->monitor(actors->aggregator());
  std::optional<Error> refusal;
  auto hear = [&](deliver_atom, const HeardPointer& heard) {
    observer.hear(*heard);
    const auto* measured = std::get_if<federation::MeasuredAdapter>(heard.get());
    if (measured != nullptr && best) take_measure(*measured, *best, observer);
    const auto* error = std::get_if<Error>(heard.get());
    if (error != nullptr && error->code == Errc::invalid_config && observer.rounds() == 0)
      refusal = *error;
  };
  while (!observer.done()) {
    if (*options.stop) return false;
    if (refusal) return *refusal;
    self->receive(
        hear,
        [&](const caf::down_msg& down) {
          observer.lose_aggregator(self->system().render(down.reason));
        },
        caf::after(std::chrono::milliseconds{100}) >> [] {});
    *rounds_over = observer.rounds();
    *has_enough = best && best->has_enough();
  }
  return true;
}

}  // namespace

Result<SimulationResult> simulate(const SimulationOptions& options) {
  const auto began = std::chrono::steady_clock::now();
  SimulationOptions own = options;
  if (!own.resources.notes)
    own.resources.notes = std::make_shared<federation::RunNotes>(own.config);
  HIPPOCRYPT_TRY(const auto start, make_start(own));
  HIPPOCRYPT_TRY(OpenRun run, open_run(own.config, settings_of(own, start), own.runs, own.resume));
  HIPPOCRYPT_TRY_VOID(keep_origin_of(run, own.continues));
  SimulationResult& result = run.result;
  auto& record = result.record;
  HIPPOCRYPT_TRY(record.dp_forward,
                 federation::forward_record(own.config, start.shared.model->config->hidden));
  HIPPOCRYPT_TRY_VOID(federation::save_run_record(result.run_folder, record));
  if (own.on_run_folder) HIPPOCRYPT_TRY_VOID(own.on_run_folder(result.run_folder));
  const std::size_t size =
      model::trainable_count(start.shared.model->config, start.adapter.config(),
                             federation::trainable_of(own.config.adapter.mode));
  HIPPOCRYPT_TRY(auto best, federation::BestModel::open(own.config, result.run_folder, size));
  RunObserver observer{result.run_folder, record, own.on_event};
  observer.take(federation::metrics::run_start(own.config, record, own.is_capped));
  const auto completed = hold_run(own, start, run, observer, best);
  if (!observer.final_adapter()) catch_up_with_journal(run);
  record.seconds += seconds_since(began);
  Status outcome = Error{Errc::cancelled, "stopped by the user " + way_on(result)};
  if (!completed) outcome = completed.error();
  if (completed && *completed) outcome = conclude(own, start, observer, best, result);
  HIPPOCRYPT_TRY_VOID(observer.end(outcome));
  return std::move(result);
}

}  // namespace hippocrypt::actors
