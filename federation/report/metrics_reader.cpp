#include "federation/report/metrics_reader.hpp"

#include <algorithm>
#include <fstream>
#include <utility>

#include "base/json_nesting.hpp"
#include "federation/report/metrics_json.hpp"

namespace hippocrypt::federation::metrics {
namespace {

using nlohmann::json;

constexpr std::size_t deepest_nesting = 8;

void read_line(const std::string& text, Metrics& metrics) {
  if (text.empty()) return;
  if (text.size() > max_line_bytes || is_nested_deeper(text, deepest_nesting)) {
    ++metrics.damaged;
    return;
  }
  try {
    const json line = json::parse(text);
    if (line.at("event") == "run_start") {
      metrics.version = std::max(metrics.version, line.value("version", metrics.version));
    }
    auto event = event_from(line);
    if (!event) {
      ++metrics.foreign;
      return;
    }
    // Earlier releases wrote these two without a time.
    const bool is_timeless =
        !line.contains("time") &&
        (std::holds_alternative<LogInterval>(*event) || std::holds_alternative<Evaluation>(*event));
    metrics.lines.push_back(
        {is_timeless ? std::string{} : line.at("time").get<std::string>(), std::move(*event)});
  } catch (const json::exception&) {
    ++metrics.damaged;
  }
}

/// The lines of a file.
class Lines {
 public:
  explicit Lines(std::istream& in) : in_{*in.rdbuf()} {}

  /// The next one without its end, cut shortly above the longest; false at the end.
  bool next(std::string& line) {
    line.clear();
    for (int c = in_.sbumpc(); c != std::char_traits<char>::eof(); c = in_.sbumpc()) {
      ++pending_;
      if (c == '\n') {
        whole_ += std::exchange(pending_, 0);
        return true;
      }
      if (line.size() <= max_line_bytes) line += static_cast<char>(c);
    }
    return !line.empty();
  }
  /// Bytes of the lines that had an end.
  std::uint64_t whole_bytes() const { return whole_; }
  bool is_whole() const { return pending_ == 0; }

 private:
  std::streambuf& in_;
  std::uint64_t whole_ = 0, pending_ = 0;
};

}  // namespace

std::string first_time(const std::filesystem::path& file) {
  std::ifstream in{file, std::ios::binary};
  if (!in) return {};
  Lines lines{in};
  for (std::string line; lines.next(line);) {
    Metrics one;
    read_line(line, one);
    if (!one.lines.empty() && !one.lines.front().time.empty()) return one.lines.front().time;
  }
  return {};
}

Result<Metrics> read_metrics(const std::filesystem::path& file) {
  std::error_code ignored;
  if (!std::filesystem::exists(file, ignored)) {
    return Error{Errc::not_found, file.string() + ": there is no such file"};
  }
  if (!std::filesystem::is_regular_file(file, ignored)) {
    return Error{Errc::io, file.string() + ": this is not a file"};
  }
  std::ifstream in{file, std::ios::binary};
  if (!in) return Error{Errc::io, file.string() + ": cannot be opened"};
  Metrics metrics;
  Lines lines{in};
  for (std::string line; lines.next(line);) read_line(line, metrics);
  return metrics;
}

MetricsFollower MetricsFollower::near_end(std::filesystem::path file, std::uint64_t bytes) {
  std::error_code error;
  const std::uint64_t size = std::filesystem::file_size(file, error);
  MetricsFollower follower{std::move(file)};
  if (error || size <= bytes) return follower;
  std::ifstream in{follower.file_, std::ios::binary};
  in.seekg(static_cast<std::streamoff>(size - bytes));
  std::string torn;
  Lines lines{in};
  lines.next(torn);
  follower.read_ = size - bytes + lines.whole_bytes();
  return follower;
}

void MetricsFollower::news(const std::function<void(const Event&)>& take) {
  std::ifstream in{file_, std::ios::binary};
  if (!in.seekg(static_cast<std::streamoff>(read_))) return;
  Lines lines{in};
  for (std::string text; lines.next(text) && lines.is_whole();) {
    Metrics one;
    read_line(text, one);
    for (const Line& line : one.lines) take(line.event);
  }
  read_ += lines.whole_bytes();
}

}  // namespace hippocrypt::federation::metrics
