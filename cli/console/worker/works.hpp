#pragma once
// Internal to cli/console: what a worker can do. The routes have checked every path in a request.

#include <chrono>
#include <mutex>
#include "app/inference/scoring/scored_notes.hpp"
#include "base/progress_listener.hpp"
#include "cli/console/jobs.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::cli {

/// Keeps {title, done, total, detail, seconds_left} in a job's folder, and interrupts a job that
/// was erased. Any thread may call it.
class JobProgress final : public ProgressListener {
 public:
  explicit JobProgress(const Job& job) : job_{job} {}

  /// Stores the last count, which a stopped job keeps showing.
  void flush();
  /// Says that the next stage is the remainder of so many steps.
  void expect(std::uint64_t total) { expected_ = total; }
  void begin(std::string title, std::uint64_t total) override;
  void advance(std::uint64_t count, std::string_view detail) override;
  void advance_tokens(std::uint64_t count, std::uint64_t /*tokens*/) override {
    advance(count, {});
  }
  void note(const Notice& notice) override;
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  using Clock = std::chrono::steady_clock;
  void store(std::string_view detail);

  const Job job_;
  std::mutex mutex_;  // guards all below
  std::string title_;
  std::uint64_t expected_ = 0, total_ = 0, done_ = 0;
  Clock::time_point began_, stored_;
  std::vector<std::string> warnings_;
};

/// Returns {columns[], needs_text, header[], rows[][]}, also of notes whose text column is not
/// known yet.
Result<Json> preview_work(const Json& request);
/// Returns what the chosen columns give, or {question} if the notes cannot be read with them.
Result<Json> summary_work(const Json& request);
/// Returns {columns[], rows[][], kinds[], labels[], label_names[], warnings[]}: the table of
/// `extract` or `classify` for one text.
Result<Json> answer_work(const Json& request);
/// Returns the terms of an invitation or of the aggregator's settings. It accepts them only if the
/// request repeats their fingerprint.
Result<Json> accept_work(const Json& request);

/// Writes or continues the table of `extract` or `classify`.
Result<Json> table_work(const Json& request, const Job& job, JobProgress& progress);
/// Returns the JSON of `eval`, and writes the adapter's errors as the job's table.
Result<Json> evaluation_work(const Json& request, const Job& job, JobProgress& progress);

/// Returns the configuration that names this machine's notes of the adapter's run. Errors:
/// invalid_config (it has none), those of config_of_run.
Result<federation::FederationConfig> config_of_adapter(const std::filesystem::path& adapter);

}  // namespace hippocrypt::cli
