#include "app/training/run_options.hpp"

#include "app/training/evaluate_metrics.hpp"

namespace hippocrypt::app {

Status check_run_options(const RunRequest& request, const RunOptions& options) {
  const RunKind kind = request.kind;
  const federation::PrivacyConfig& privacy = request.config.privacy;
  if (privacy.is_public && kind != RunKind::train) {
    return Error{Errc::invalid_config,
                 "privacy.public is for `train` only; for a federation on such notes, give "
                 "`init --practice --epsilon inf`"};
  }
  if (privacy.is_internal && kind != RunKind::train) {
    return Error{Errc::invalid_config,
                 "privacy.internal is for `train` only, because an update without noise must not "
                 "leave its hospital; use `train`, with --hospital NAME if there are several"};
  }
  if (!options.from_adapter.empty() && (kind != RunKind::simulate || !options.resume.empty())) {
    return Error{
        Errc::invalid_config,
        "RunOptions::from_adapter applies only to a new run of simulate(); leave it empty"};
  }
  if (!options.hospital.empty() && kind != RunKind::train) {
    return Error{Errc::invalid_config,
                 "RunOptions::hospital applies only to train(); leave it empty"};
  }
  if (options.allow_not_private && kind == RunKind::join) {
    return Error{Errc::invalid_config,
                 "RunOptions::allow_not_private does not apply to join(); set "
                 "hospital.allow_not_private in the site file"};
  }
  return check_metrics(options.metrics);
}

}  // namespace hippocrypt::app
