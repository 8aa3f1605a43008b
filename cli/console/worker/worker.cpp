#include "cli/console/worker/worker.hpp"

#include <algorithm>
#include <csignal>
#include <iostream>
#include "app/common/interrupt.hpp"
#include "app/hub/download.hpp"
#include "cli/console/files.hpp"
#include "cli/console/worker/works.hpp"

namespace hippocrypt::cli {
namespace {

Result<Json> job_result(const Job& job, JobProgress& progress) {
  const Json request = stored_json(job.request_file());
  const std::string work = text_in(request, "work");
  if (work == "table") return table_work(request, job, progress);
  if (work == "evaluation") return evaluation_work(request, job, progress);
  HIPPOCRYPT_TRY(const auto model,
                 app::download_model(text_in(request, "model"), progress, app::interrupt_flag()));
  return Json{{"bytes", model.bytes}};
}

Status store_result(const Job& job) {
  JobProgress progress{job};
  Result<Json> outcome = job_result(job, progress);
  progress.flush();
  HIPPOCRYPT_TRY(Json result, std::move(outcome));
  result["warnings"] = progress.warnings();
  return store_json(job.result_file(), result);
}

Status run_job(const std::string& name) {
  app::install_interrupt_handler();
  HIPPOCRYPT_TRY(const Job job, Job::find(name));
  const Status stored = store_result(job);
  HIPPOCRYPT_TRY_VOID(job.remove_if_erased());
  return stored;
}

}  // namespace

void JobProgress::begin(std::string title, std::uint64_t total) {
  const std::lock_guard lock{mutex_};
  title_ = std::move(title);
  total_ = total;
  done_ = 0;
  began_ = Clock::now();
  store({});
}

void JobProgress::advance(std::uint64_t count, std::string_view detail) {
  const std::lock_guard lock{mutex_};
  const auto percent = [this] { return 100 * done_ / std::max<std::uint64_t>(total_, 1); };
  const std::uint64_t before = percent();
  done_ += std::min(count, total_ - done_);
  if (percent() != before || Clock::now() - stored_ > std::chrono::milliseconds{500}) store(detail);
}

void JobProgress::flush() {
  const std::lock_guard lock{mutex_};
  if (total_ > 0) store({});
}

void JobProgress::note(const Notice& notice) {
  const std::lock_guard lock{mutex_};
  if (notice.is_warning) warnings_.push_back(notice.text);
}

void JobProgress::store(std::string_view detail) {
  if (job_.is_erased()) {
    if (!app::interrupt_flag()) std::raise(SIGTERM);  // A second signal would end the process.
    return;
  }
  stored_ = Clock::now();
  const std::uint64_t total = std::max(expected_, total_), left = total_ - done_;
  Json state{{"title", title_}, {"done", total - left}, {"total", total}, {"detail", detail}};
  if (done_ > 0) {
    const std::chrono::duration<double> time = stored_ - began_;
    state["seconds_left"] = time.count() * static_cast<double>(left) / static_cast<double>(done_);
  }
  (void)store_json(job_.progress_file(), state);  // Writing the result reports a full disk.
}

Status run_console_worker(const std::string& work, const std::string& job) {
  if (work == "job") return run_job(job);
  for (const auto& [name, answer] : {std::pair{"preview", &preview_work},
                                     {"summary", &summary_work},
                                     {"answer", &answer_work},
                                     {"accept", &accept_work}}) {
    if (work != name) continue;
    const Result<Json> value = answer(Json::parse(std::cin, nullptr, false));
    std::cout << json_line(value ? *value
                                 : Json{{"error", value.error().detail},
                                        {"code", value.error().code},
                                        {"reason", value.error().reason}})
              << std::endl;
    return {};
  }
  return Error{Errc::invalid_config,
               "only the console uses this command; run `hippocrypt console`"};
}

}  // namespace hippocrypt::cli
