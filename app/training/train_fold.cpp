#include "app/training/train_fold.hpp"

#include "app/training/start_run.hpp"

namespace hippocrypt::app {

Result<std::filesystem::path> train_fold(const std::filesystem::path& run, notes::NoteFile notes,
                                         const std::filesystem::path& scratch) {
  HIPPOCRYPT_TRY(federation::FederationConfig config, config_with_notes_of(run));
  HIPPOCRYPT_CHECK(config.privacy.is_internal);
  RunRequest request{.kind = RunKind::train, .config = std::move(config), .is_temporary = true};
  HIPPOCRYPT_TRY(request.invocation, invocation_of_run(run));
  request.notes.by_hospital.emplace(request.config.hospitals.front().name, std::move(notes));
  RunOptions options;
  options.runs = scratch;
  const auto result = start_run(std::move(request), options);
  if (result) return result->run_folder / "adapter";
  if (result.error().reason != ErrorReason::notes_overlap) return result.error();
  return Error{Errc::mismatch,
               "cross-validation would train on this run's notes again, and cannot tell which of "
               "their patients have withdrawn; set the thresholds on other notes with `eval "
               "classification --data`"};
}

}  // namespace hippocrypt::app
