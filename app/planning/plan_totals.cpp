// Derives a run's traffic, memory and time from the figures of its plan.

#include <algorithm>
#include <array>

#include "app/planning/head_plan.hpp"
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
         ((config.uses_features() ? 1 : 2) + computed_evaluations()) * evaluation;
}

double RunPlan::run_seconds() const {
  std::uint32_t rounds = 0;
  for (const auto& hospital : hospitals) rounds = std::max(rounds, hospital.budget.rounds);
  if (config.uses_features()) {
    federation::FederationConfig allowed = config;
    allowed.run.rounds = rounds;
    allowed.head.rounds = std::min(rounds, config.head.rounds);
    return seconds_beside_rounds() + phase_seconds(*this, allowed).sum();
  }
  return seconds_beside_rounds() + rounds * round_seconds();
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
