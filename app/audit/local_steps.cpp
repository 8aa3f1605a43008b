#include "app/audit/local_steps.hpp"

#include "actors/in_process_model.hpp"
#include "federation/client/backend/run_model.hpp"

namespace hippocrypt::app {

Result<LocalSteps> open_local_steps(const SiteAuditOptions& options, const OnNotice& note) {
  federation::FederationConfig config = without_account(options.config);
  config.privacy.noise_multiplier = 0;
  config.privacy.noise_schedule = privacy::StepScheduleKind::constant;
  config.dp_forward.reset();
  config.aggregation = {};
  config.training.hidden_states = federation::StateKeeping::recompute;
  federation::EncryptionConfig& encryption = config.encryption;
  if (encryption.uses_server()) encryption.oracle = federation::OracleKind::plain_int8;
  HIPPOCRYPT_TRY(auto bundle, federation::open_run_model(config, {.note = note, .is_stopped = [&] {
                                                                    return !stopped(options);
                                                                  }}));
  HIPPOCRYPT_TRY(auto local, actors::InProcessModel::create(config, std::move(bundle)));
  return LocalSteps{std::move(config), std::move(local.model)};
}

}  // namespace hippocrypt::app
