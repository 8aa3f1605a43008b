#include "federation/adapter/reported_run.hpp"

#include <cmath>

#include "federation/adapter/adapter_output.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/report/reported_budgets.hpp"

namespace hippocrypt::federation {

StatedRun reported_run(const FederationConfig& config, const RunRecord& record,
                       const std::filesystem::path& run_folder) {
  return with_reports(planned_run(config, record.run, run_folder), record, run_folder);
}

StatedRun with_reports(StatedRun run, const RunRecord& record,
                       const std::filesystem::path& run_folder) {
  const auto reports = read_reported_budgets(run_folder, record.run);
  if (!reports) return concluded_run(std::move(run));
  for (const auto& report : reports->statements) {
    const auto& said = report.statement;
    if (!report.is_signed) continue;
    for (auto& hospital : run.hospitals) {
      if (hospital.name != said.hospital) continue;
      hospital.accounts_overlap |= said.unit.find("accounts_overlap") != std::string::npos;
      hospital.ids_in_doubt |= said.unit.find("ids_in_doubt") != std::string::npos;
      hospital.notes_declared_public |=
          said.unit.find("notes_declared_public") != std::string::npos;
      if (said.round != record.rounds) continue;
      hospital.no_noise = std::isinf(said.epsilon);
      if (!hospital.no_noise) hospital.epsilon = said.epsilon;
      hospital.collusion = collusion_in_unit(said.unit);
      hospital.delta = said.delta;
      hospital.steps = said.steps;
      hospital.is_local = true;  // The other hospitals state the model without these figures.
    }
  }
  return concluded_run(std::move(run));
}

}  // namespace hippocrypt::federation
