#include "app/training/run_options.hpp"

#include "app/training/evaluate_metrics.hpp"

namespace hippocrypt::app {

Status check_run_options(RunKind kind, const RunOptions& options) {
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
