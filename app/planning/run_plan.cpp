#include "app/planning/run_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "app/common/quantities.hpp"
#include "app/planning/model_forecast.hpp"
#include "app/planning/placement/local_layers.hpp"
#include "app/planning/recent_timing.hpp"
#include "app/planning/remaining_run.hpp"
#include "app/planning/run_dependencies.hpp"
#include "app/planning/step_padding.hpp"
#include "base/parallel.hpp"
#include "base/phase_timer.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/adapter/agreed_start.hpp"
#include "federation/adapter/run_shape.hpp"
#include "federation/client/backend/layer_pass.hpp"
#include "federation/client/backend/run_engine.hpp"
#include "federation/client/data/loss_check.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/features/feature_store.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/secagg/common/configured.hpp"
#include "model/source/open_model.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "task/config/head_traits.hpp"

namespace hippocrypt::app {
namespace {

PlannedFor command_of(const PlanInputs& options) {
  if (options.site) return PlannedFor::join;
  const bool is_alone = options.config.hospitals.size() == 1 &&
                        (options.server_site || !options.config.evaluation.is_enabled());
  return is_alone ? PlannedFor::train : PlannedFor::simulate;
}

/// What follows from shapes, notes and ledgers, without a step taken.
class Outlook {
 public:
  Outlook(PlanInputs& options, RunPlan& out)
      : options_{options}, notes_{options.config, std::move(options.notes)}, out_{out} {}

  Status look() {
    const auto& config = options_.config;
    const auto models = find_dependencies(notes_, options_.planned());
    HIPPOCRYPT_TRY(const auto text, model::open_model_text(config.model.path.string()));
    const model::ModelConfig& shape = out_.shape;
    federation::HintStorage hints;
    if (const auto* site = options_.site_file())
      hints = federation::HintStorage::of(site->hospital);
    HIPPOCRYPT_TRY(out_.server, federation::server_traffic(config, shape, hints));
    for (const std::size_t i : options_.planned()) {
      HIPPOCRYPT_TRY_VOID(look_at(i, federation::text_codec(text), shape));
    }
    if (config.encryption.uses_server()) HIPPOCRYPT_TRY_VOID(look_at_server(shape, hints));
    if (federation::Parts{config}.model_stage() && adapted_tokens_ > 0)
      out_.text_per_epoch = epoch_tokens_ / static_cast<double>(adapted_tokens_);
    if (federation::Parts{config}.stored_rows()) out_.feature_tokens = out_.tokens.prepared;
    if (config.head.rounds > 0 && config.encryption.uses_server())
      out_.feature_tokens = static_cast<double>(sent_feature_tokens(config, shape));
    out_.memory = federation::forecast_memory(config, shape, largest_unit_, out_.tokens.most_rows);
    out_.disk =
        forecast_disk(config, shape,
                      {.tokens = static_cast<std::uint64_t>(stored_tokens_) / out_.hospitals.size(),
                       .feature_rows = out_.tokens.most_rows,
                       .trained_values = out_.values,
                       .hint_bytes = out_.server.kept_hint_bytes,
                       .adapted_tokens = adapted_tokens_ / out_.hospitals.size()});
    HIPPOCRYPT_TRY(out_.partitions, notes_.partitions());
    HIPPOCRYPT_TRY(const auto accounts, federation::inspect_accounts(notes_, options_.planned()));
    for (std::size_t i = 0; i < accounts.size(); ++i) out_.hospitals[i].account = accounts[i];
    return state_planned_model(models ? inherited_history(models->all)
                                      : privacy::ModelHistory{{}, true});
  }

  /// The model of a hospital's run also descends from the start that the hospital has accepted.
  Status state_planned_model(privacy::ModelHistory inherited) {
    if (!options_.site) {
      out_.statement = forecast_statement(out_, std::move(inherited));
      return {};
    }
    const PlannedSite& site = *options_.site;
    HIPPOCRYPT_TRY(const auto start,
                   federation::AgreedStart::accepted(site.file.federation).read());
    if (start) inherited.depend_on(*start);
    out_.statement = planned_statement(options_.config, std::move(inherited),
                                       study_hospitals(notes_, site.hospital));
    return {};
  }

  /// Times the first hospital, unless that was done just now. Call it after look().
  Result<Calibration> time_steps() const {
    const CachedValue recent = recent_timing(
        options_.config, fmt::format("steps {} {} {}", to_hex(first_plan_->data.fingerprint),
                                     out_.hospital_threads(), out_.batch_tokens));
    if (auto known = recent.load<Calibration>()) {
      known->is_reused = true;
      return *known;
    }
    HIPPOCRYPT_TRY(auto timed,
                   calibrate({options_.config, options_.planned().front(), *first_plan_,
                              out_.hospital_threads(), 8, options_.scratch, out_.batch_tokens}));
    timed.site_seconds += first_plan_seconds_;
    // An engine is another program, whose changes would go unnoticed.
    if (!options_.config.encryption.engine.is_external()) recent.store(timed);
    return timed;
  }

 private:
  /// Finds the share of padding, and what it would cost to do without kept states.
  Status look_at_server(const model::ModelConfig& shape, const federation::HintStorage& hints) {
    const auto& config = options_.config;
    const double stored = stored_tokens_ / static_cast<double>(out_.hospitals.size());
    double used = out_.batch_tokens / static_cast<double>(step_tokens(config));
    if (!federation::Parts{config}.model_stage()) {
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

  /// Returns what reading has dropped and changed, once for all hospitals that share their files.
  Result<std::vector<Notice>> notices_of_reading(std::size_t hospital) {
    const federation::HospitalConfig& source = options_.config.hospitals[hospital];
    HIPPOCRYPT_TRY(const federation::HospitalNotes* own, notes_.of(hospital));
    const std::string name = federation::export_name(source);
    if (!shown_notes_.insert(name).second) return std::vector<Notice>{};
    return federation::reading_forecast(own->file.report, name, source.note_fields);
  }

  Status look_at(std::size_t hospital, const federation::TextCodec& codec,
                 const model::ModelConfig& shape) {
    const auto& config = options_.config;
    const auto began = std::chrono::steady_clock::now();
    HIPPOCRYPT_TRY(std::vector<Notice> notices, notices_of_reading(hospital));
    HIPPOCRYPT_TRY(auto plan, federation::make_local_plan(config, hospital, codec, shape, &notes_));
    if (!first_plan_) first_plan_seconds_ = seconds_since(began);
    out_.values = model::trainable_count(shape, plan.adapter.config(),
                                         federation::trainable_of(config.adapter.mode));
    count_tokens(plan);
    notices.append_range(plan.data.report.warnings);
    HospitalPlan found{config.hospitals[hospital].name, std::move(notices), {}, {}};
    // Only a real link pays for padding, and `init` has fitted the steps of an internal run.
    if (options_.site_file() != nullptr && !config.privacy.is_internal &&
        federation::Parts{config}.model_stage() && steps_ask_server(config, shape)) {
      if (auto padded = step_padding_warning(config, plan.data.train))
        found.warnings.push_back(std::move(*padded));
    }
    HIPPOCRYPT_TRY(found.budget, budget_of(hospital, plan.params));
    if (out_.evaluation) out_.evaluation->add_hospital(config, codec.tokenizer, plan.scored);
    std::ranges::move(raise_notices(found.name, found.budget), std::back_inserter(found.warnings));
    if (!found.budget.covers_evaluations())
      found.warnings.push_back(Notice::warning(
          "evaluation_skipped", skipped_evaluations_sentence(found.name, found.budget)));
    if (!out_.is_alone()) {
      HIPPOCRYPT_TRY(found.aggregator,
                     federation::aggregator_traffic(config, hospital, plan.adapter));
    }
    out_.hospitals.push_back(std::move(found));
    if (!first_plan_) first_plan_ = std::make_unique<federation::LocalPlan>(std::move(plan));
    return {};
  }

  void count_tokens(const federation::LocalPlan& plan) {
    const auto& config = options_.config;
    const federation::HospitalData& data = plan.data;
    const double weight = 1 / static_cast<double>(options_.planned().size());
    const auto epoch = static_cast<double>(data.training_tokens());
    const auto room = federation::step_room(config.training, config.encryption);
    out_.batch_tokens += weight * std::min(plan.params.sampling_rate * epoch,
                                           static_cast<double>(room.lot_capacity()));
    out_.units += weight * static_cast<double>(data.train.size());
    out_.tokens.add(config, data, weight);
    epoch_tokens_ += epoch;
    stored_tokens_ += static_cast<double>(federation::stored_tokens(data.train) +
                                          federation::DataUnit{data.heldout}.token_count());
    for (const federation::DataUnit& unit : data.train) {
      adapted_tokens_ += unit.adapted_tokens();
      largest_unit_ = std::max(largest_unit_, unit.most_step_tokens());
      out_.has_one_note_each &= unit.sequences.size() <= 1;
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
  std::set<std::string> shown_notes_;
  RunPlan& out_;
  std::unique_ptr<federation::LocalPlan> first_plan_;
  double first_plan_seconds_ = 0;
  std::size_t largest_unit_ = 0;
  double epoch_tokens_ = 0, stored_tokens_ = 0;
  std::uint64_t adapted_tokens_ = 0;
  std::map<std::tuple<double, double, double, privacy::NeighbouringRelation>,
           federation::BudgetForecast>
      alike_;
};

/// Assumes 100 GFLOP/s for each processor, and that only the products count.
federation::Speeds assumed_speeds(const model::ModelConfig& shape) {
  const double weight = 2 / (1e11 * static_cast<double>(machine_threads()));
  return {.home_weight = weight,
          .server_weight = weight,
          .head = 2 * weight * static_cast<double>(shape->vocab * shape->hidden)};
}

/// Finds the speeds, and decides what the oracle "auto" leaves open.
Status plan_placement(PlanInputs& options, RunPlan& out) {
  auto& config = options.config;
  const model::ModelConfig& shape = out.shape;
  if (std::string reason = fit_local_layers(config); !reason.empty()) {
    config.derived.push_back({"encryption.local_layers",
                              std::to_string(config.encryption.local_layers), std::move(reason)});
  }
  if (!options.calibrate || config.encryption.engine.is_external() ||
      head_traits(config.task).encoder_share == 0) {
    if (config.encryption.is_undecided())
      config.encryption.server_blocks = least_server_blocks(config, shape, options.site_file());
    out.speeds = assumed_speeds(shape);
    return {};
  }
  HIPPOCRYPT_TRY(const Survey found,
                 survey(config, shape, options.site_file(), options.stop, SurveyFor::table));
  if (config.encryption.is_undecided())
    config.encryption.server_blocks = chosen_blocks(config, shape, found);
  out.placement = placement_table(config, shape, found, options.assumed);
  out.speeds = found.circumstances.speeds;
  return {};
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

std::vector<Notice> hospital_warnings(const RunPlan& plan, std::vector<Notice> warnings) {
  std::ranges::move(partition_warnings(plan.partitions), std::back_inserter(warnings));
  for (const auto& hospital : plan.hospitals) {
    for (const Notice& warning : hospital.warnings) {
      warnings.emplace_back(warning).text.insert(0, hospital.name + ": ");
    }
    if (!hospital.account) continue;
    std::ranges::copy(hospital.account->of_patients, std::back_inserter(warnings));
    if (hospital.account->refusal.empty()) continue;
    warnings.push_back(
        Notice::warning("run_refused", "the run will be refused: " + hospital.account->refusal));
  }
  return warnings;
}

Result<RunPlan> plan_run(PlanInputs options) {
  const auto& config = options.config;
  if (options.site) keep_reading_of_site(options.site->file.hospital.folder, options.config);
  HIPPOCRYPT_TRY_VOID(federation::check_engine(config));
  HIPPOCRYPT_TRY(auto shape, open_run_shape(config));
  RunPlan out{std::move(shape)};
  HIPPOCRYPT_TRY_VOID(plan_placement(options, out));
  out.config = config;
  out.verdict = forecast_verdict(config, out.placement ? &out.speeds : nullptr);
  add_second_epsilon_to_reason(out.config);
  out.efforts = std::move(options.efforts);
  out.other_kind = std::move(options.other_kind);
  out.advice = learning_advice(config);
  out.command = command_of(options);
  out.has_remote_server = options.server_site && config.encryption.uses_server();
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
  if (out.has_remote_server) {
    out.calibration_missing = fmt::format(
        "it depends on the blind server and the network, where the traffic alone takes {} at 1 "
        "Gbit/s",
        duration_text(federation::seconds_on_link(out.server_bytes(), 1000)));
    return out;
  }
  if (!options.calibrate || (options.site && !config.encryption.engine.is_external())) {
    out.calibration_missing = options.site ? "it depends on the network and the blind server; "
                                             "`hippocrypt preflight` measures the network"
                                           : "no step was timed, because of --no-calibration";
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
