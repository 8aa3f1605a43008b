#include "app/training/run_channel.hpp"

#include <exception>

#include "federation/report/metrics_writer.hpp"

namespace hippocrypt::app {

RunChannel::RunChannel(const RunOptions& options)
    : options_{options}, on_token_{options.stop, [this] { cancel(); }} {}

void RunChannel::tell(const Event& event) {
  const std::lock_guard lock{mutex_};
  const bool is_kept = std::holds_alternative<events::Warning>(event) ||
                       std::holds_alternative<events::MetricValue>(event);
  if (is_kept && !is_running_) waiting_.push_back(event);
  if (std::holds_alternative<events::RunEnd>(event)) is_running_ = false;
  if (std::holds_alternative<events::RunStart>(event)) {
    is_running_ = true;
    write_waiting();
  }
  if (!options_.on_event || callback_failure_) return;
  std::string cause = "an exception";
  try {
    options_.on_event(event);
    return;
  } catch (const std::exception& exception) {
    cause = exception.what();
  } catch (...) {  // It must not unwind the engine, which has yet to save the run.
  }
  callback_failure_ = Error{Errc::cancelled, "RunOptions::on_event has thrown: " + cause};
  cancel();
}

bool RunChannel::resume() {
  stop_ = false;
  if (is_cancelled_) stop_ = true;
  return !stop_;
}

bool RunChannel::confirm(const std::string& question) const {
  return !options_.confirm || options_.confirm(question);
}

void RunChannel::attach(const std::filesystem::path& folder) {
  const std::lock_guard lock{mutex_};
  folder_ = folder;
  stop_requests_.emplace(folder, [this] { cancel(); });
}

Status RunChannel::close() {
  const std::lock_guard lock{mutex_};
  write_waiting();
  return callback_failure_ ? Status{*callback_failure_} : written_;
}

void RunChannel::write_waiting() {
  if (folder_.empty() || waiting_.empty()) return;
  federation::metrics::MetricsWriter out{folder_ / "metrics.jsonl", folder_.filename().string()};
  for (const Event& event : waiting_) out.write(event);
  waiting_.clear();
  if (written_) written_ = out.status();
}

}  // namespace hippocrypt::app
