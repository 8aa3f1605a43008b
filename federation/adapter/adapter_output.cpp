#include "federation/adapter/adapter_output.hpp"

#include "federation/adapter/adapter_factory.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/common/round_vector.hpp"
#include "model/files/adapter_lora.hpp"
#include "privacy/accounting/budget_accountant.hpp"

namespace hippocrypt::federation {

StatedRun planned_run(const FederationConfig& config, const std::string& run) {
  const PrivacyConfig& settings = config.privacy;
  StatedRun stated{run,
                   std::string{to_string(settings.unit)},
                   to_string(settings.ledger),
                   settings.sampling_rate,
                   settings.noise_multiplier,
                   settings.delta};
  for (const auto& hospital : config.hospitals) stated.hospitals.push_back({hospital.name});
  // The least noise of a schedule gives an upper bound.
  const double sigma = settings.noise_schedule == StepScheduleKind::constant
                           ? settings.noise_multiplier
                           : std::min(settings.noise_multiplier, settings.final_noise_multiplier);
  if (sigma > 0) {
    privacy::BudgetAccountant account;
    account.add({settings.sampling_rate, sigma,
                 std::uint64_t{config.run.rounds} * config.run.steps_per_round});
    // Within one run, training and evaluation have different patients.
    stated.planned_epsilon =
        std::max(account.spent(settings.delta).epsilon, config.evaluation.epsilon);
  }
  return stated;
}

Status write_adapter(const FederationConfig& config, const model::LoraAdapter& adapter,
                     const AdapterStatement& statement, const std::filesystem::path& folder) {
  const std::string base = config.model.path.string();
  // The record comes first, so that a crash leaves no adapter that has lost its task.
  HIPPOCRYPT_TRY_VOID(write_adapter_record(make_adapter_record(config.task, base), folder));
  HIPPOCRYPT_TRY_VOID(model::save_lora_adapter(adapter, base, folder));
  HIPPOCRYPT_TRY(auto whole, read_model_statement(config.model.path));
  whole.append(statement);
  return write_statement(whole, folder);
}

Status write_adapter(const FederationConfig& config, model::LoraAdapter start,
                     const std::vector<float>& values, const AdapterStatement& statement,
                     const std::filesystem::path& folder) {
  model::scatter<float>(adapter_part(config.aggregation.strategy, values),
                        trainable_of(config.adapter.mode), start);
  return write_adapter(config, start, statement, folder);
}

}  // namespace hippocrypt::federation
