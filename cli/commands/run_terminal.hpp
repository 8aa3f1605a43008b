#pragma once
// The terminal's side of a run, for `simulate`, `train` and `join`: their common flags, progress on
// standard error, the question about a toy model, Ctrl-C, --events and the page for Prometheus.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "app/training/run_monitor.hpp"
#include "app/training/start_run.hpp"
#include "cli/commands/training_display.hpp"
#include "cli/support/flags.hpp"
#include "cli/support/interrupt_token.hpp"
#include "cli/support/progress.hpp"
#include "cli/support/round_console.hpp"
#include "federation/report/metrics_writer.hpp"
#include "federation/report/prometheus_page.hpp"
#include "hippocrypt/run.hpp"

namespace hippocrypt::cli {

struct RunFlags {
  std::string config;
  std::vector<std::string> overrides;
  std::optional<std::string> oracle;
  std::string runs = "runs";
  std::string resume;
  std::optional<std::string> events;
  std::optional<std::uint16_t> metrics_port;
  bool first_use = false;
  bool allow_overlap = false, allow_not_private = false, allow_infinite_account = false;
  bool yes = false;
  bool json = false, verbose = false;
};

/// Adds --events, --first-use, the flags --allow-*, --yes, --verbose and --json.
void add_run_flags(CLI::App& command, RunFlags& flags);

/// Returns the file that the flags name, or else that of the run which they resume, with their
/// overrides. Errors: those of Config::load and Run::config.
Result<Config> config_of(const RunFlags& flags);

class RunTerminal : public RunMonitor {
 public:
  /// `flags` must outlive it.
  RunTerminal(RunKind kind, const RunFlags& flags, Progress::Options style);

  /// Returns the options of the flags, connected to this terminal.
  RunOptions options();
  /// Ends the progress line, and warns if --events could not be written.
  void finish();
  Progress& progress() { return progress_; }

  Status prepare(const federation::FederationConfig& config) override;
  void show(std::string_view activity) override { progress_.show({std::string{activity}}); }
  void hear(const federation::WorkReport& report) override { display_->hear(report); }
  ProgressListener& stages() override {
    progress_.hide();
    return progress_;
  }

 protected:
  virtual void print(const Event& event) { console_.hear(event); }
  const std::string& cohort_words() const { return console_.cohort_words(); }

 private:
  bool ask(const std::string& question);
  std::string metrics_page() const;

  const RunKind kind_;
  const RunFlags& flags_;
  const InterruptToken interrupt_;
  Progress progress_;
  RoundConsole console_{progress_, kind_ == RunKind::simulate ? 1U : 0U};
  std::optional<TrainingDisplay> display_;
  std::optional<federation::metrics::MetricsWriter> events_;
  std::optional<federation::metrics::PrometheusPage> page_;
  std::unique_ptr<net::HttpServer> server_;  // after the page that it serves
};

}  // namespace hippocrypt::cli
