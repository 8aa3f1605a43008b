#include "app/training/train_start.hpp"

#include <fmt/format.h>

#include <utility>

#include "app/records/runs/verdict.hpp"
#include "app/training/start_run.hpp"
#include "base/file.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::app {
namespace {

/// Shows the start's steps as one stage, because listeners take events for those of their own run.
class StartProgress {
 public:
  explicit StartProgress(ProgressListener& progress) : progress_{&progress} {}

  void operator()(const Event& event) {
    if (const auto* begun = std::get_if<events::RunStart>(&event)) {
      progress_->begin("training the public start",
                       std::uint64_t{begun->rounds_planned} * begun->steps_per_round);
    } else if (const auto* interval = std::get_if<events::LogInterval>(&event)) {
      progress_->advance(interval->step - std::exchange(steps_, interval->step));
    } else if (const auto* warning = std::get_if<events::Warning>(&event)) {
      // Every start has this one, and its own notice says the same.
      if (warning->code == "public_notes") return;
      progress_->note(Notice::warning("public_start", "the public start: " + warning->text));
    }
  }

 private:
  ProgressListener* progress_;
  std::uint64_t steps_ = 0;
};

/// Returns whether the start can resume. It deletes one that has stopped before its first
/// checkpoint, so that the next gets the same folder.
Result<bool> resumes_start(const std::filesystem::path& folder) {
  if (!is_there(folder)) return false;
  HIPPOCRYPT_TRY(const FileLock claim, federation::claim_run(folder));
  const auto record = federation::load_run_record(folder);
  const bool is_open = record && (record->status == federation::RunStatus::running ||
                                  record->status == federation::RunStatus::interrupted);
  if (is_open && federation::trains_alone(folder)) return true;
  std::error_code ignored;  // The new run then gets a folder with a number.
  std::filesystem::remove_all(folder, ignored);
  return false;
}

Result<RunRequest> request_for_start(const PublicStart& start) {
  HIPPOCRYPT_TRY(auto config, start.config());
  const std::filesystem::path file = start.settings_file();
  HIPPOCRYPT_TRY_VOID(write_file_atomically(file, as_bytes(start.settings)));
  RunRequest request{.kind = RunKind::train, .config = std::move(config)};
  request.invocation = Invocation{file, {}};
  HIPPOCRYPT_TRY(request.written, WrittenSettings::read(file, {}));
  return request;
}

}  // namespace

Result<std::filesystem::path> train_start(const PublicStart& start, ProgressListener& progress,
                                          const std::stop_token& stop) {
  const std::string name = start.folder.filename().string();
  if (start.is_trained) {
    progress.note(Notice::info("public_start", "the public start is already trained: " + name));
    return start.folder;
  }
  RunOptions options;
  options.runs = start.folder.parent_path();
  options.stop = stop;
  options.on_event = StartProgress{progress};
  HIPPOCRYPT_TRY(const bool resumes, resumes_start(start.folder));
  if (resumes) options.resume = start.folder.string();
  HIPPOCRYPT_TRY(RunRequest request, request_for_start(start));
  progress.note(Notice::info(
      "public_start",
      fmt::format("{} the public start {} on {} pairs, without noise and at no cost in privacy",
                  resumes ? "resuming" : "training", name, start.pairs)));
  const auto result = start_run(std::move(request), options);
  if (!result && result.error().code == Errc::cancelled) {
    return Error{Errc::cancelled,
                 "stopped during the public start, so nothing was charged; the same command "
                 "resumes it"};
  }
  if (!result) return result.error().with_detail("the public start: " + result.error().detail);
  progress.end(name);
  if (const std::string verdict = verdict_sentence(result->run_folder); !verdict.empty())
    progress.note(
        Notice::info("public_start", "the public start, on pairs of its table: " + verdict));
  return result->run_folder;
}

}  // namespace hippocrypt::app
