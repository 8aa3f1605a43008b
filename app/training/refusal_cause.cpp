#include "app/training/refusal_cause.hpp"

#include "app/records/runs/run_summary.hpp"
#include "app/settings/network/status_request.hpp"
#include "app/settings/run_lookup.hpp"

namespace hippocrypt::app {

Error with_written_changes(Error error, const RunRequest& request,
                           const std::optional<std::filesystem::path>& resumed) {
  if (request.site) return with_offered_changes(std::move(error), *request.site);
  const bool may_follow = error.code == Errc::mismatch || error.code == Errc::budget_exhausted;
  if (!may_follow || !resumed || !request.written) return error;
  const auto began = written_settings_of(*resumed);
  const auto changes = began ? request.written->changes_since(*began) : std::nullopt;
  if (!changes) return error;
  // A refusal that names the same setting and value also knows the old default.
  if (error.reason == ErrorReason::changed_setting && changes->is_first_difference) return error;
  error.reason = ErrorReason::changed_setting;
  error.detail = changes->clause + "; restore them, or start a new run without --resume";
  if (find_adapter({}, resumed->string())) {
    error.detail += "; to continue from its adapter, give the new run --set " +
                    shell_word("adapter.start=" + std::filesystem::absolute(*resumed).string());
  }
  return error;
}

}  // namespace hippocrypt::app
