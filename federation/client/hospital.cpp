#include "federation/client/hospital.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <optional>

#include "base/allocation.hpp"
#include "federation/client/data/task_windows.hpp"
#include "federation/client/state/first_adapter.hpp"
#include "federation/client/state/run_leftovers.hpp"
#include "federation/client/training/full_batch.hpp"
#include "federation/client/training/heldout_loss.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/needed_for_run.hpp"
#include "federation/common/run_record.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::federation {
namespace {

bool reads_features_only(LocalSite& site) {
  return site.model().first_part->has_store() && !site.model().last_stage.passes_model();
}

struct Opened {
  std::shared_ptr<const SharedModel> model;
  LocalPlan plan;
};

/// Errors: those of make_local_plan.
Result<Opened> open_notes(const HospitalOptions& options, TextCodec codec,
                          const model::ModelConfig& shape) {
  codec.memo = options.resources.tokens;
  HIPPOCRYPT_TRY(auto plan, make_local_plan(*options.config, options.index, codec, shape,
                                            options.resources.notes.get()));
  return Opened{options.model, std::move(plan)};
}

/// The plan comes first where there is a choice: what is wrong with the notes shows at once.
Result<Opened> open(const HospitalOptions& options, protocol::ProductTransport* server,
                    const Watcher& watcher) {
  if (options.model) return open_notes(options, options.model->codec(), options.model->config);
  const FederationConfig& config = *options.config;
  const std::string spec = config.model.path.string();
  const bool takes_part = model::is_hospital_part(spec) &&
                          (config.encryption.uses_server() || config.encryption.is_automatic());
  HIPPOCRYPT_TRY(auto bundle, takes_part ? model::open_hospital_model(spec)
                                         : open_unhashed_model_for(config.encryption, spec, watcher,
                                                                   options.resources.engine,
                                                                   opened_layers(config)));
  HIPPOCRYPT_TRY(auto opened, open_notes(options, text_codec(bundle), bundle.model.config));
  const bool with_backward =
      needed_for_training(config, bundle.model.config->blocks).has_backward();
  HIPPOCRYPT_TRY(opened.model,
                 SharedModel::create(config.encryption, std::move(bundle),
                                     {server, options.hints, with_backward, watcher.observer()}));
  return opened;
}

}  // namespace

HospitalOptions HospitalOptions::in_run(std::shared_ptr<const FederationConfig> config,
                                        std::size_t index,
                                        const std::filesystem::path& run_folder) {
  const std::string& name = config->hospitals[index].name;
  HospitalOptions options;
  options.index = index;
  options.run = run_folder.filename().string();
  options.ledger = run_folder / ledger_of(config->privacy, name);  // An absolute path stays.
  options.run_folder = run_folder;
  options.noise_seed = noise_seed_file(run_folder, name);
  options.folder = run_folder / "hospitals" / name;
  options.config = std::move(config);
  return options;
}

Result<std::unique_ptr<Hospital>> Hospital::create(HospitalOptions options,
                                                   protocol::ProductTransport* server,
                                                   const Watcher& watcher) {
  const auto slot = WorkSlots::acquire(options.slots.get());
  HIPPOCRYPT_TRY(auto opened, open(options, server, watcher));
  options.model = std::move(opened.model);
  return create(std::move(options), std::move(opened.plan), server);
}

Result<std::unique_ptr<Hospital>> Hospital::create(HospitalOptions options, LocalPlan plan,
                                                   protocol::ProductTransport* server) {
  const FederationConfig& config = *options.config;
  const SharedModel& model = *options.model;
  std::unique_ptr<Hospital> hospital{new Hospital};
  hospital->slots_ = options.slots;
  hospital->run_folder_ = options.run_folder;
  hospital->folder_ = options.folder;
  static const std::atomic<bool> never{false};
  hospital->interrupt_ = options.interrupt != nullptr ? options.interrupt : &never;
  hospital->on_work_ = options.resources.on_work;
  hospital->oracle_ = HospitalOracle::create(config.encryption, model.oracle, server,
                                             options.threads, options.random);
  LocalSiteOptions& site = options;
  const bool goes_on = DurableRounds::is_begun(options.folder);
  if (goes_on) site.ledger_mode = privacy::LedgerMode::must_exist;
  std::optional<StepAllowance> allowance;
  if (is_private(config.privacy)) {
    const bool is_begun = site.ledger_mode == privacy::LedgerMode::must_exist;
    HIPPOCRYPT_TRY(allowance, StepAllowance::open(options.folder, is_begun));
  }
  ScoredUnits scored = std::move(plan.scored);
  if (options.resources.pairs_losses) hospital->paired_.emplace(plan.data, model.config->vocab);
  HIPPOCRYPT_TRY(hospital->site_, LocalSite::create(site, model.config, model.weights,
                                                    std::move(plan), hospital->oracle_->get()));
  hospital->site_->trainer().keep_to(std::move(allowance));
  hospital->site_->trainer().call_before_steps(options.resources.before_step);
  hospital->report_.hospital = hospital->site_->name();
  if (config.evaluation.is_enabled() && options.resources.scorer) {
    hospital->evaluator_ = std::make_unique<PrivateEvaluator>(PrivateEvaluator::Parts{
        *hospital->site_, std::move(scored), options.resources, options.folder, options.on_point});
  }
  HIPPOCRYPT_TRY(hospital->rounds_, DurableRounds::open(*hospital->site_, std::move(options.folder),
                                                        std::move(options.on_point)));
  hospital->report_.loss_before = hospital->rounds_->state().training.loss_before;
  hospital->is_measured_ = goes_on;
  return hospital;
}

std::vector<Setting> Hospital::identity() const {
  auto settings = run_settings(site_->config(), site_->index());
  settings.push_back({notes_content_key, to_hex(site_->data_fingerprint())});
  if (site_->config().task.is_declared()) {
    settings.push_back(windows_setting(site_->trainer().units()));
  }
  settings.push_back({"adapter (its start)", to_hex(site_->adapter_hash())});
  if (const auto sharing = site_->config().noise_sharing(); sharing.is_shared()) {
    settings.push_back({"secagg.min_contributors", std::to_string(sharing.contributors)});
    settings.push_back({"secagg.colluders", std::to_string(sharing.colluders)});
  }
  return settings;
}

events::Hospital Hospital::round_event(std::uint32_t round, DurableRounds::Traffic before) const {
  events::Hospital event;
  event.hospital = site_->name();
  event.round = round;
  event.epsilon = site_->engine().spent().epsilon;
  set_collusion(event, site_->engine().collusion());
  event.delta = site_->engine().delta_total();
  event.budget = site_->engine().budget();
  event.steps = site_->trainer().steps_done();
  event.bytes_up = traffic().up - before.up;
  event.bytes_down = traffic().down - before.down;
  return event;
}

void Hospital::use_step_capacity() { oracle_->set_capacity(site_->model().room.pass_tokens); }

void Hospital::report_step(std::uint64_t round, std::uint64_t step, std::uint64_t tokens) const {
  if (!on_work_) return;
  on_work_({WorkKind::training, site_->index(), static_cast<std::uint32_t>(round), step,
            site_->config().run.steps_per_round, tokens});
}

Status Hospital::prepare(const Watcher& watcher) {
  const auto on_work = [this](WorkReport report) {
    report.hospital = site_->index();
    if (on_work_) on_work_(report);
  };
  HIPPOCRYPT_TRY_VOID(site_->prepare(*oracle_, {watcher.note, watcher.is_stopped, on_work}));
  if (!site_->config().privacy.constant_time) return {};
  use_step_capacity();
  site_->random().seek("constant time", 0, 0, 0);
  LocalModel& local = site_->model();
  const std::size_t heldout = eval_capacity(site_->config().encryption);
  const bool has_store = local.first_part->has_store();
  const Seconds stored = has_store ? time_stored_batch(local, heldout) : Seconds{};
  HIPPOCRYPT_TRY(const Seconds full_batch, reads_features_only(*site_)
                                               ? Result<Seconds>{stored}
                                               : time_full_batch(local, watcher));
  // In fp16, the worker tries up to three loss scales on a sequence whose gradient overflows.
  const bool may_repeat = site_->config().encryption.engine.precision == Precision::fp16 &&
                          !reads_features_only(*site_);
  site_->trainer().use_constant_time({full_batch * (may_repeat ? 3 : 1), *interrupt_},
                                     {stored, *interrupt_});
  watcher.note(Notice::info(
      "constant_time", fmt::format("with privacy.constant_time every step{} takes {:.3g} s",
                                   has_store && local.last_stage.passes_model() ? " of LoRA" : "",
                                   step_time().count())));
  return {};
}

Status Hospital::measure_start(const Watcher& watcher) {
  const FederationConfig& config = site_->config();
  const WorkTurn turn{slots_.get()};
  HIPPOCRYPT_TRY_VOID(prepare(watcher));
  const double round = step_time().count() * config.run.steps_per_round;
  if (round > config.rounds.deadline_s && !config.evaluation.only) {
    return Error{Errc::invalid_config,
                 fmt::format("with privacy.constant_time a round takes {:.3g} s, which is more "
                             "than federation.deadline_s = {:g}, so this hospital would pay for "
                             "rounds that do not count; raise the deadline or lower "
                             "run.steps_per_round",
                             round, config.rounds.deadline_s)};
  }
  if (is_measured_) return {};
  HIPPOCRYPT_TRY(const auto first, site_->first_values());
  HIPPOCRYPT_TRY(report_.loss_before, loss_of(first, WorkKind::loss_before));
  return rounds_->keep_start(report_.loss_before);
}

Status Hospital::adopt_start(const RoundStart& start) {
  // With shared noise, a hospital that comes late must still whiten as the others do.
  const bool is_late = start.round > 1;
  const bool whitens = site_->config().shares_noise() && start.round <= site_->config().head.rounds;
  if ((is_late && !whitens) || rounds_->state().round > 0 || run_folder_.empty()) return {};
  HIPPOCRYPT_TRY_VOID(check_global(start.values));
  const auto& values = start.values;
  HIPPOCRYPT_TRY(const auto expected, site_->first_values());
  if (values == expected) return {};
  const model::LoraAdapter first = site_->trainer().adapter_of(values);
  if (is_late && site_->model().first_part->has_store_for(first)) return {};
  const Watcher watcher{.is_stopped = [this] { return interrupt_ && interrupt_->load(); }};
  HIPPOCRYPT_TRY_VOID(site_->prepare_features(*oracle_, first, watcher));
  HIPPOCRYPT_TRY(report_.loss_before, loss_of(values, WorkKind::training, start.round));
  HIPPOCRYPT_TRY_VOID(rounds_->keep_start(report_.loss_before));
  if (paired_) paired_->before.reset();
  return keep_first_adapter(site_->config(), first, run_folder_);
}

Result<double> Hospital::loss_of(const std::vector<float>& values, WorkKind kind,
                                 std::uint32_t round) {
  HIPPOCRYPT_TRY(LossSum sum, sum_losses(values, kind, round));
  if (paired_ && kind == WorkKind::loss_before) paired_->before = std::move(sum.of_tokens);
  if (paired_ && kind == WorkKind::loss_after) {
    paired_->after = std::move(sum.of_tokens);
    if (!paired_->before) measure_start_again();
  }
  return sum.mean();
}

void Hospital::measure_start_again() {
  const auto first = site_->first_values();
  auto sum = first ? sum_losses(*first, WorkKind::training, 0) : first.error();
  if (sum) paired_->before = std::move(sum->of_tokens);
}

std::vector<task::PatientLosses> Hospital::patient_losses() const {
  return paired_ ? paired_->by_patient() : std::vector<task::PatientLosses>{};
}

Result<LossSum> Hospital::sum_losses(const std::vector<float>& values, WorkKind kind,
                                     std::uint32_t round) {
  const FederationConfig& config = site_->config();
  const std::size_t tokens = eval_capacity(config.encryption);
  oracle_->set_capacity(tokens);
  const char* outside = kind == WorkKind::loss_before ? "evaluation before" : "evaluation after";
  site_->random().seek(kind == WorkKind::training ? "evaluation" : outside, round, 0, 0);
  const auto began = std::chrono::steady_clock::now();
  auto loss =
      heldout_loss_of(*site_, values, kind, kind == WorkKind::training ? nullptr : on_work_);
  ConstantTime* const time = site_->trainer().constant_time();
  if (time == nullptr || !loss) return loss;
  // An evaluation costs less than training on as many tokens, or on one micro-batch.
  const StepRoom& room = site_->model().room;
  const double steps = static_cast<double>(std::max(tokens, room.pass_tokens)) /
                       static_cast<double>(room.lot_capacity());
  const Seconds used = std::chrono::steady_clock::now() - began;
  HIPPOCRYPT_TRY_VOID(time->wait_after(used, reads_features_only(*site_) ? 1 : steps));
  return loss;
}

Status Hospital::check_global(const std::vector<float>& global) const {
  const std::size_t size = adapter_size();
  if (global.size() != size) {
    return Error{Errc::mismatch,
                 fmt::format("the aggregator's adapter has {} values; this hospital's has {}",
                             global.size(), size)};
  }
  return check_incoming_adapter(global);
}

Result<double> Hospital::loss_of_global(const std::vector<float>& global, WorkKind kind,
                                        std::uint32_t round) {
  HIPPOCRYPT_TRY_VOID(check_global(global));
  return loss_of(global, kind, round);
}

Result<double> Hospital::measure(const RoundStart& start) {
  HIPPOCRYPT_TRY_VOID(check_incoming_round(start.round, site_->config().run.rounds));
  const WorkTurn turn{slots_.get()};
  HIPPOCRYPT_TRY_VOID(adopt_start(start));
  if (start.round == 1) return report_.loss_before;  // the same adapter
  return loss_of_global(start.values, WorkKind::training, start.round);
}

Status Hospital::train_alone(std::vector<float>& values, const StepCallback& on_step,
                             const std::function<Status()>& keep, const BeforeRound& before_round) {
  const FederationConfig& config = site_->config();
  const std::uint64_t steps = config.run.steps_per_round, done = site_->trainer().steps_done();
  const SoloPlan plan{config.run.rounds, steps, config.training.checkpoint_every};
  keep_memory_between_steps();
  use_step_capacity();
  if (done < plan.total_steps()) report_step(done / steps + 1, 0, 0);
  const auto after_step = [&](const StepReport& report) {
    report_step((report.step - 1) / steps + 1, (report.step - 1) % steps + 1, report.tokens);
    on_step(report);
  };
  const auto begin_round = [&](std::uint32_t round) {
    auto continues = before_round(round);
    use_step_capacity();  // A held-out loss has another capacity.
    return continues;
  };
  return train_solo(site_->trainer(), plan, values, *interrupt_, after_step, keep, begin_round);
}

Status Hospital::verdict() const {
  HIPPOCRYPT_TRY_VOID(oracle_->verdict());
  return site_->model().engine_status;
}

std::vector<Notice> Hospital::take_warnings() {
  std::vector<Notice> warnings = site_->trainer().take_warnings();
  if (evaluator_) std::ranges::move(evaluator_->take_warnings(), std::back_inserter(warnings));
  return warnings;
}

/// What the run has cost, without a final loss.
Report Hospital::account() const {
  Report report = report_;
  const auto status = site_->engine().status(site_->config().run.steps_per_round);
  report.loss_after = std::numeric_limits<double>::quiet_NaN();
  report.epsilon = status.spent.epsilon;
  report.collusion = status.collusion;
  report.delta_overflow = status.delta_total - status.delta;
  report.steps = site_->trainer().steps_done();
  report.rounds_sat_out += rounds_->state().rounds_sat_out;
  const auto moved = rounds_->total(traffic());
  report.bytes_up = moved.up;
  report.bytes_down = moved.down;
  return report;
}

void Hospital::end_run() {
  site_->model().input_cache.reset();
  delete_step_files(folder_);
}

Status Hospital::pay_for_plan() {
  if (evaluator_ == nullptr || site_->config().evaluation.patience == 0) return {};
  HIPPOCRYPT_TRY_VOID(site_->trainer().pay_for_rest());
  return evaluator_->pay_for_rest();
}

Report Hospital::leave() {
  const WorkTurn turn{slots_.get()};
  return account();
}

Report Hospital::finish(const FinalAdapter& final) {
  const WorkTurn turn{slots_.get()};
  const Status paid = pay_for_plan();
  const auto loss = paid ? loss_of_global(final.values, WorkKind::loss_after, 0) : paid.error();
  end_run();
  Report report = account();
  if (loss) {
    report.loss_after = *loss;
  } else {
    report.failure = to_string(loss.error());
  }
  return report;
}

}  // namespace hippocrypt::federation
