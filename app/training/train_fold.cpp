#include "app/training/train_fold.hpp"

#include "app/training/start_run.hpp"

namespace hippocrypt::app {

Result<std::filesystem::path> train_fold(const std::filesystem::path& run, notes::NoteFile notes,
                                         const std::filesystem::path& scratch) {
  HIPPOCRYPT_TRY(federation::FederationConfig config, config_with_notes_of(run));
  HIPPOCRYPT_CHECK(config.privacy.is_internal);
  config.privacy.ledger_home = scratch / "accounts";  // No account lists a model that is deleted.
  RunRequest request{.kind = RunKind::train, .config = std::move(config)};
  HIPPOCRYPT_TRY(request.invocation, invocation_of_run(run));
  request.notes.by_hospital.emplace(request.config.hospitals.front().name, std::move(notes));
  RunOptions options;
  options.runs = scratch;
  options.allow_overlap = true;  // The caller has applied the withdrawals of the real ledger home.
  HIPPOCRYPT_TRY(const actors::RunResult result, start_run(std::move(request), options));
  return result.run_folder / "adapter";
}

}  // namespace hippocrypt::app
