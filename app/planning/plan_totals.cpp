// Derives a run's traffic, memory and time from the figures of its plan.

#include <algorithm>
#include <array>

#include "app/planning/run_plan.hpp"
#include "federation/aggregator/strategies/strategy_table.hpp"
#include "federation/client/training/simulation_workers.hpp"
#include "federation/secagg/common/configured.hpp"

namespace hippocrypt::app {

using federation::Traffic;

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

std::uint64_t RunPlan::server_bytes() const {
  return server_products(hospitals.front()).both() + server.setup.both();
}

Traffic RunPlan::aggregator_total(const HospitalPlan& hospital) const {
  return hospital.aggregator.total();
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
  if (is_hospital_process()) return memory.hospital_process();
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

double RunPlan::seconds_for_all(const Timing& alone) const {
  const auto [seconds, processor_seconds] = alone;
  // Hospitals take turns at one engine.
  if (config.encryption.engine.is_external())
    return static_cast<double>(hospitals.size()) * seconds;
  const double sites_per_core =
      static_cast<double>(hospitals.size()) / static_cast<double>(processors);
  if (config.encryption.uses_server()) return std::max(seconds, sites_per_core * processor_seconds);
  // Local work keeps all cores busy, as those that a hospital leaves go to the others.
  return sites_per_core * static_cast<double>(hospital_threads()) * seconds;
}

double RunPlan::round_seconds(const Calibration& timed) const {
  return config.run.steps_per_round * seconds_for_all(timed.last_step());
}

federation::RunTime RunPlan::modelled_time(federation::FederationConfig other) const {
  other.encryption.server_blocks = config.encryption.server_blocks;
  return federation::TimeModel{other, shape, speeds}.of_run(tokens);
}

PhaseSeconds RunPlan::phase_seconds(const federation::FederationConfig& other,
                                    std::uint32_t rounds) const {
  if (!calibration) return {};
  const federation::RunTime own = modelled_time(config), wanted = modelled_time(other);
  const double preparation = seconds_for_all(calibration->token) * feature_tokens;
  const double step = seconds_for_all(calibration->model_step);
  double pace = 0;
  if (own.step > 0) {
    pace = step / own.step;
  } else if (own.preparation > 0) {
    pace = preparation / own.preparation;
  }
  const double row_step = seconds_for_all(calibration->row_step) * other.privacy.sampling_rate /
                          config.privacy.sampling_rate;
  const double steps = other.run.steps_per_round, on_rows = std::min(rounds, other.head.rounds);
  return {preparation + pace * (wanted.preparation - own.preparation), on_rows * steps * row_step,
          (rounds - on_rows) * steps * (step + pace * (wanted.step - own.step))};
}

std::optional<double> RunPlan::seconds_of(const federation::FederationConfig& other,
                                          std::optional<std::uint32_t> rounds) const {
  if (!calibration) return std::nullopt;
  const PhaseSeconds phases = phase_seconds(other, rounds.value_or(other.run.rounds));
  const double turns =
      std::max(1.0, static_cast<double>(hospitals.size()) / static_cast<double>(processors));
  const std::uint32_t evaluations = run_passes(config, shape).evaluations + computed_evaluations();
  // The time of a site includes its hidden states and inputs, of which `other` may need fewer.
  return calibration->set_up_seconds +
         std::max(0.0, turns * calibration->site_seconds + phases.preparation) + phases.row_steps +
         phases.model_steps + evaluations * seconds_for_all(calibration->evaluation);
}

std::optional<double> RunPlan::seconds_with_start() const {
  const std::optional<double> own = run_seconds();
  if (!own || !start) return own;
  return start->seconds.transform([&own](double seconds) { return seconds + *own; });
}

std::uint32_t RunPlan::allowed_rounds() const {
  std::uint32_t rounds = 0;
  for (const auto& hospital : hospitals) rounds = std::max(rounds, hospital.budget.rounds);
  return rounds;
}

std::uint32_t quorum_of_run(const federation::FederationConfig& config) {
  const auto secagg = federation::secagg::params_of(config);
  return round_quorum(config, secagg && config.masks_sums() ? secagg->smallest_sum() : 1);
}

bool RunPlan::budgets_suffice() const {
  return std::all_of(hospitals.begin(), hospitals.end(), [](const HospitalPlan& hospital) {
    return hospital.budget.covers_run() && hospital.budget.covers_evaluations();
  });
}

}  // namespace hippocrypt::app
