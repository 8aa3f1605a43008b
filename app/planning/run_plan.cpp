#include "app/planning/run_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <tuple>

#include "app/planning/head_plan.hpp"
#include "app/planning/largest_micro_batch.hpp"
#include "app/planning/placement/local_layers.hpp"
#include "app/planning/planned_budgets.hpp"
#include "app/planning/recent_timing.hpp"
#include "app/planning/run_dependencies.hpp"
#include "base/parallel.hpp"
#include "base/phase_timer.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/adapter/run_shape.hpp"
#include "federation/aggregator/strategies/strategy_table.hpp"
#include "federation/client/backend/layer_pass.hpp"
#include "federation/client/backend/run_engine.hpp"
#include "federation/client/data/window_draw.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/features/feature_store.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/client/training/simulation_workers.hpp"
#include "federation/common/quorum.hpp"
#include "federation/secagg/common/configured.hpp"
#include "model/files/open_weights.hpp"
#include "model/source/open_model.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "task/config/head_traits.hpp"

namespace hippocrypt::app {
namespace {

using federation::Traffic;

PlannedFor command_of(const PlanInputs& options) {
  if (options.site) return PlannedFor::join;
  const bool is_alone =
      options.config.hospitals.size() == 1 && !options.config.evaluation.is_enabled();
  return is_alone ? PlannedFor::train : PlannedFor::simulate;
}

std::vector<std::size_t> planned(const PlanInputs& options) {
  return options.site ? std::vector{options.site->hospital} : options.config.all_hospitals();
}

/// What follows from shapes, notes and ledgers, without a step taken.
class Outlook {
 public:
  Outlook(PlanInputs& options, RunPlan& out)
      : options_{options}, notes_{options.config, std::move(options.notes)}, out_{out} {}

  Status look() {
    const auto& config = options_.config;
    const auto models = find_dependencies(notes_, planned(options_));
    const std::string model_path = config.model.path.string();
    HIPPOCRYPT_TRY(const auto text, model::open_model_text(model_path));
    HIPPOCRYPT_TRY(const auto shape, open_run_shape(config));
    federation::HintStorage hints;
    if (options_.site) hints = federation::HintStorage::of(options_.site->file.hospital);
    HIPPOCRYPT_TRY(out_.server, federation::server_traffic(config, shape, hints));
    for (const std::size_t i : planned(options_)) {
      HIPPOCRYPT_TRY_VOID(look_at(i, federation::text_codec(text), shape));
    }
    if (config.encryption.uses_server()) HIPPOCRYPT_TRY_VOID(look_at_server(shape, hints));
    out_.work.weights = static_cast<double>(model::parameter_counts(shape).total());
    out_.work.layers = static_cast<double>(shape->blocks);
    out_.work.tokens = batch_tokens();
    if (config.head.rounds > 0 && config.encryption.uses_server())
      out_.features.tokens = static_cast<double>(sent_feature_tokens(config, shape));
    out_.features.disk_bytes = federation::feature_file_bytes(out_.features.most_rows, shape);
    out_.memory =
        federation::forecast_memory(config, shape, largest_pass_, out_.features.most_rows);
    out_.disk =
        forecast_disk(config, shape,
                      {.tokens = static_cast<std::uint64_t>(stored_tokens_) / out_.hospitals.size(),
                       .feature_rows = out_.features.most_rows,
                       .trained_values = out_.values,
                       .hint_bytes = out_.server.kept_hint_bytes});
    HIPPOCRYPT_TRY(const auto accounts, federation::inspect_accounts(notes_, planned(options_)));
    for (std::size_t i = 0; i < accounts.size(); ++i) out_.hospitals[i].account = accounts[i];
    out_.statement = forecast_statement(
        out_, models ? inherited_history(models->all) : privacy::ModelHistory{{}, true});
    return {};
  }

  /// Times the first hospital, unless that was done just now. Call it after look().
  Result<Calibration> time_steps() const {
    const CachedValue recent = recent_timing(
        options_.config, fmt::format("steps {} {} {}", to_hex(first_plan_->data.fingerprint),
                                     out_.hospital_threads(), batch_tokens()));
    if (auto known = recent.load<Calibration>()) {
      known->is_reused = true;
      return *known;
    }
    HIPPOCRYPT_TRY(auto timed,
                   calibrate({options_.config, planned(options_).front(), *first_plan_,
                              out_.hospital_threads(), 8, options_.scratch, batch_tokens()}));
    timed.site_seconds += first_plan_seconds_;
    // An engine is another program, whose changes would go unnoticed.
    if (!options_.config.encryption.engine.is_external()) recent.store(timed);
    return timed;
  }

 private:
  /// Returns the expected tokens of a batch, as the mean over the hospitals.
  double batch_tokens() const { return batch_tokens_ / static_cast<double>(out_.hospitals.size()); }

  /// Finds the share of padding, and what it would cost to do without kept states.
  Status look_at_server(const model::ModelConfig& shape, const federation::HintStorage& hints) {
    const auto& config = options_.config;
    const auto room = federation::step_room(config.training, config.encryption);
    const double stored = stored_tokens_ / static_cast<double>(out_.hospitals.size());
    double used = batch_tokens() / static_cast<double>(room.passes * room.pass_tokens);
    if (!config.trains_lora()) {
      used = stored / static_cast<double>(feature_passes(config) * feature_pass_tokens(config));
    } else if (!steps_ask_server(config, shape)) {
      used = stored / static_cast<double>(sent_state_tokens(config));
    }
    out_.padding = std::max(0.0, 1 - used);
    if (skipped_blocks(config, shape) == 0) return {};
    federation::FederationConfig all = config;
    all.adapter.blocks = "all";
    all.encryption.local_layers = 0;
    all.encryption.server_blocks = federation::left_open;
    HIPPOCRYPT_TRY(const auto traffic, federation::server_traffic(all, shape, hints));
    out_.all_layers_bytes = (traffic.setup + traffic.products(config.lora_steps())).both();
    return {};
  }

  Status look_at(std::size_t hospital, const federation::TextCodec& codec,
                 const model::ModelConfig& shape) {
    const auto& config = options_.config;
    const auto began = std::chrono::steady_clock::now();
    HIPPOCRYPT_TRY(auto plan, federation::make_local_plan(config, hospital, codec, shape, &notes_));
    if (!first_plan_) first_plan_seconds_ = seconds_since(began);
    out_.values = model::trainable_count(shape, plan.adapter.config(),
                                         federation::trainable_of(config.adapter.mode));
    largest_pass_ = std::max(largest_pass_, largest_micro_batch(config, shape, plan));
    const auto room = federation::step_room(config.training, config.encryption);
    batch_tokens_ +=
        std::min(plan.params.sampling_rate * static_cast<double>(plan.data.training_tokens()),
                 static_cast<double>(room.lot_capacity()));
    stored_tokens_ += static_cast<double>(federation::stored_tokens(plan.data.train) +
                                          federation::DataUnit{plan.data.heldout}.token_count());
    count_sequences(plan);
    count_features(config, plan.data, planned(options_).size(), out_.features);
    HospitalPlan found{config.hospitals[hospital].name, plan.data.report.warnings, {}, {}};
    HIPPOCRYPT_TRY(found.budget, budget_of(hospital, plan.params));
    if (out_.evaluation) out_.evaluation->add_hospital(config, codec.tokenizer, plan.scored);
    std::ranges::move(raise_notices(found.name, found.budget), std::back_inserter(found.warnings));
    if (!found.budget.covers_evaluations())
      found.warnings.push_back(Notice::warning(
          "evaluation_skipped", skipped_evaluations_sentence(found.name, found.budget)));
    if (!out_.is_alone()) {
      HIPPOCRYPT_TRY(found.aggregator,
                     federation::aggregator_traffic(config, hospital, out_.values, shape->hidden));
    }
    out_.hospitals.push_back(std::move(found));
    if (!first_plan_) first_plan_ = std::make_unique<federation::LocalPlan>(std::move(plan));
    return {};
  }

  void count_sequences(const federation::LocalPlan& plan) {
    const std::size_t hospitals = options_.site ? 1 : options_.config.hospitals.size();
    const double share = plan.params.sampling_rate / static_cast<double>(hospitals);
    for (const federation::DataUnit& unit : plan.data.train) {
      out_.work.units += share;
      out_.has_one_note_each &= unit.sequences.size() <= 1;
      out_.work.sequences += share * static_cast<double>(draw_windows(unit, 0, 0).sequences.size());
    }
  }

  /// Hospitals that nothing was charged to yet differ in their budget and relation at most.
  Result<federation::BudgetForecast> budget_of(std::size_t hospital,
                                               const privacy::DpSgdParams& params) {
    const auto& config = options_.config;
    HIPPOCRYPT_TRY(const auto before, federation::rows_before(config, hospital));
    const std::tuple key{params.budget, params.collusion_budget, params.overflow_probability,
                         params.relation};
    const auto known = alike_.find(key);
    if (before.empty() && known != alike_.end()) return known->second;
    HIPPOCRYPT_TRY(auto budget, federation::forecast_budget(config.run, config.privacy.unit, params,
                                                            before, {}, config.evaluation));
    if (before.empty()) alike_.emplace(key, budget);
    return budget;
  }

  const PlanInputs& options_;
  federation::RunNotes notes_;
  RunPlan& out_;
  std::unique_ptr<federation::LocalPlan> first_plan_;
  double first_plan_seconds_ = 0;
  std::size_t largest_pass_ = 0;
  double batch_tokens_ = 0, stored_tokens_ = 0;
  std::map<std::tuple<double, double, double, privacy::NeighbouringRelation>,
           federation::BudgetForecast>
      alike_;
};

/// Also decides what the oracle "auto" leaves open.
Result<std::optional<PlacementTable>> plan_placement(PlanInputs& options) {
  auto& config = options.config;
  HIPPOCRYPT_TRY(const auto shape, model::open_config(config.model.path.string()));
  if (std::string reason = fit_local_layers(config); !reason.empty()) {
    config.derived.push_back({"encryption.local_layers",
                              std::to_string(config.encryption.local_layers), std::move(reason)});
  }
  if (!options.calibrate || config.encryption.engine.is_external() ||
      head_traits(config.task).encoder_share == 0) {
    if (config.encryption.is_undecided())
      config.encryption.server_blocks =
          least_server_blocks(config, shape, options.site ? &options.site->file : nullptr);
    return std::optional<PlacementTable>{};
  }
  HIPPOCRYPT_TRY(const Survey found,
                 survey(config, shape, options.site ? &options.site->file : nullptr, options.stop,
                        SurveyFor::table));
  if (config.encryption.is_undecided())
    config.encryption.server_blocks = chosen_blocks(config, shape, found);
  PlacementTable table = placement_table(config, shape, found, options.assumed);
  table.speeds = found.circumstances.speeds;
  return std::optional{std::move(table)};
}

/// The reason for a derived noise multiplier ends with the first epsilon.
void add_second_epsilon_to_reason(federation::FederationConfig& config) {
  if (!config.shares_noise()) return;
  federation::FederationConfig training = config;
  training.evaluation = {};
  for (federation::DerivedSetting& row : config.derived) {
    if (row.key != "privacy.noise_multiplier") continue;
    row.reason += privacy::collusion_suffix(planned_statement(training).collusion, 2);
  }
}

}  // namespace

const char* to_string(PlannedFor command) {
  return std::array{"train", "simulate", "join"}.at(static_cast<std::size_t>(command));
}

std::uint32_t RunPlan::computed_evaluations() const {
  const std::uint32_t on_features = std::min(config.run.rounds, config.head.rounds + 1);
  return config.simulation.evaluations(config.run.rounds) -
         config.simulation.evaluations(on_features);
}

Traffic RunPlan::server_round() const { return server.step * config.run.steps_per_round; }

Traffic RunPlan::server_products(const HospitalPlan& hospital) const {
  return server.products(hospital.budget.steps) + server.evaluation * computed_evaluations();
}

Traffic RunPlan::aggregator_total(const HospitalPlan& hospital) const {
  return hospital.aggregator.total(config.training_rounds() + (evaluation ? 1 : 0));
}

Traffic RunPlan::network_round(const HospitalPlan& hospital) const {
  const auto& aggregator = hospital.aggregator;
  return federation::products_on_link(server, config.run.steps_per_round) +
         federation::on_link(aggregator.round, aggregator.round_frames);
}

std::size_t RunPlan::at_work() const {
  return std::min(hospitals.size(), simulation_workers(config, processors));
}

std::uint64_t RunPlan::peak_bytes() const {
  if (command == PlannedFor::join) return memory.hospital_process();
  if (!calibration)
    return memory.peak(at_work()) + (hospitals.size() - at_work()) * memory.features;
  return calibration->base_bytes + at_work() * calibration->hospital_bytes +
         (hospitals.size() - at_work()) * calibration->idle_bytes +
         hospitals.size() * memory.features;
}

std::size_t RunPlan::hospital_threads() const {
  if (config.encryption.uses_server() && !is_alone()) return 1;
  return std::max<std::size_t>(1, processors / at_work());
}

double RunPlan::seconds_for_all(double seconds, double processor_seconds) const {
  // Hospitals take turns at one engine.
  if (config.encryption.engine.is_external())
    return static_cast<double>(hospitals.size()) * seconds;
  const double sites_per_core =
      static_cast<double>(hospitals.size()) / static_cast<double>(processors);
  if (config.encryption.uses_server()) return std::max(seconds, sites_per_core * processor_seconds);
  // Local work keeps all cores busy, as those that a hospital leaves go to the others.
  return sites_per_core * static_cast<double>(hospital_threads()) * seconds;
}

double RunPlan::round_seconds() const {
  return config.run.steps_per_round *
         seconds_for_all(calibration->step_seconds, calibration->step_processor_seconds);
}

double RunPlan::seconds_beside_rounds() const {
  const double cores = static_cast<double>(processors);
  const double sites = static_cast<double>(hospitals.size());
  const double evaluation =
      seconds_for_all(calibration->evaluation_seconds, calibration->evaluation_processor_seconds);
  return calibration->set_up_seconds + calibration->site_seconds * std::max(1.0, sites / cores) +
         ((config.has_head() ? 1 : 2) + computed_evaluations()) * evaluation;
}

double RunPlan::run_seconds() const {
  std::uint32_t rounds = 0;
  for (const auto& hospital : hospitals) rounds = std::max(rounds, hospital.budget.rounds);
  if (config.has_head()) {
    federation::FederationConfig allowed = config;
    allowed.run.rounds = rounds;
    allowed.head.rounds = std::min(rounds, config.head.rounds);
    return seconds_beside_rounds() + phase_seconds(*this, allowed).sum();
  }
  return seconds_beside_rounds() + rounds * round_seconds();
}

std::uint32_t RunPlan::quorum() const {
  const auto sites = static_cast<std::uint32_t>(config.hospitals.size());
  const std::uint32_t least = std::max(secagg ? secagg->smallest_sum() : 1,
                                       federation::fewest_contributors(config.aggregation));
  return std::min(sites, federation::quorum_of(config.rounds.quorum, sites, least));
}

bool RunPlan::budgets_suffice() const {
  return std::all_of(hospitals.begin(), hospitals.end(), [](const HospitalPlan& hospital) {
    return hospital.budget.covers_run() && hospital.budget.covers_evaluations();
  });
}

std::vector<Notice> hospital_warnings(const RunPlan& plan, std::vector<Notice> warnings) {
  for (const auto& hospital : plan.hospitals) {
    for (const Notice& warning : hospital.warnings) {
      warnings.emplace_back(warning).text.insert(0, hospital.name + ": ");
    }
    if (!hospital.account || hospital.account->refusal.empty()) continue;
    warnings.push_back(
        Notice::warning("run_refused", "the run will be refused: " + hospital.account->refusal));
  }
  return warnings;
}

Result<RunPlan> plan_run(PlanInputs options) {
  const auto& config = options.config;
  RunPlan out;
  HIPPOCRYPT_TRY_VOID(federation::check_engine(config));
  HIPPOCRYPT_TRY(out.placement, plan_placement(options));
  out.config = config;
  out.verdict = forecast_verdict(config, out.placement ? &out.placement->speeds : nullptr);
  add_second_epsilon_to_reason(out.config);
  out.efforts = std::move(options.efforts);
  out.advice = learning_advice(config);
  out.command = command_of(options);
  if (config.masks_sums()) {
    HIPPOCRYPT_TRY(out.secagg, federation::secagg::params_of(config));
  }
  if (config.evaluation.is_enabled()) out.evaluation.emplace(config);
  out.processors = machine_threads();
  Outlook outlook{options, out};
  HIPPOCRYPT_TRY_VOID(outlook.look());
  if (config.evaluation.counts_patients()) {
    out.calibration_missing = "a count of patients trains nothing";
    return out;
  }
  if (!options.calibrate || (options.site && !config.encryption.engine.is_external())) {
    out.calibration_missing = options.site ? "it depends on the network and the blind server; "
                                             "`hippocrypt preflight` measures the network"
                                           : "--no-calibration";
    return out;
  }
  auto calibration = outlook.time_steps();
  if (calibration) {
    // The measured hospital works unseen in what the opened model has freed, and the others cannot.
    if (!out.is_alone()) {
      calibration->hospital_bytes =
          std::max(calibration->hospital_bytes, std::min(out.memory.working, out.memory.model));
    }
    out.calibration = *calibration;
  } else if (calibration.error().code == Errc::limit_exceeded) {
    out.calibration_missing = calibration.error().detail;
  } else {
    return calibration.error();
  }
  return out;
}

}  // namespace hippocrypt::app
