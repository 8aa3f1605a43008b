#pragma once
// Reads a run's metrics.jsonl, whatever a crash or a hand has left of it.

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "federation/report/metrics_event.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation::metrics {

struct Line {
  std::string time;  ///< UTC, as written; empty in some lines of earlier releases
  Event event;
};

struct Metrics {
  std::vector<Line> lines;  ///< in the file's order
  std::size_t damaged = 0;  ///< lines left out: torn, no JSON, too long or without what they need
  std::uint64_t version = format_version;  ///< the newest that a run_start says
  std::size_t foreign = 0;  ///< lines left out: events of a kind that this version does not know
};

/// Longest line that is read, bytes.
inline constexpr std::size_t max_line_bytes = 4U << 20;

/// When the run began: the time of the first line that has one. Empty where there is none.
std::string first_time(const std::filesystem::path& file);

/// Empty lines are skipped. Errors: not_found, io.
Result<Metrics> read_metrics(const std::filesystem::path& file);

/// Reads a file that grows.
class MetricsFollower {
 public:
  explicit MetricsFollower(std::filesystem::path file) : file_{std::move(file)} {}
  /// Begins that many bytes before the end, with the next whole line.
  static MetricsFollower near_end(std::filesystem::path file, std::uint64_t bytes);
  /// Hands on the events of the lines that are whole and new since the last call, one at a time;
  /// none while there is no file.
  void news(const std::function<void(const Event&)>& take);

 private:
  std::filesystem::path file_;
  std::uint64_t read_ = 0;  ///< bytes
};

}  // namespace hippocrypt::federation::metrics
