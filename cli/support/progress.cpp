#include "cli/support/progress.hpp"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <condition_variable>
#include <ostream>

#include "app/common/quantities.hpp"
#include "app/common/text_wrap.hpp"
#include "base/phase_timer.hpp"
#include "cli/support/notices.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::size_t default_columns = 80;
constexpr std::size_t bar_columns = 24, least_bar_columns = 8;
constexpr std::uint64_t quarters = 4;

// In double, so that no count overflows.
std::uint64_t share(std::uint64_t done, std::uint64_t total, std::uint64_t parts) {
  return static_cast<std::uint64_t>(static_cast<double>(done) / static_cast<double>(total) *
                                    static_cast<double>(parts));
}

std::string bar_of(double filled_share, std::size_t columns) {
  const auto filled =
      static_cast<std::size_t>(std::clamp(filled_share, 0.0, 1.0) * static_cast<double>(columns));
  std::string bar(filled, '=');
  if (filled < columns) bar.append(">").append(columns - filled - 1, ' ');
  return bar;
}

/// Returns "3:07" or "1:03:07".
std::string clock_text(double elapsed) {
  const auto seconds = static_cast<std::uint64_t>(elapsed);
  if (seconds < 3600) return fmt::format("{}:{:02}", seconds / 60, seconds % 60);
  return fmt::format("{}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60);
}

}  // namespace

std::string pace_text(std::uint64_t tokens, double seconds, double times_left) {
  const double rate = static_cast<double>(tokens) / std::max(seconds, 1e-3);
  const double left = seconds * times_left;
  return (tokens == 0 ? "" : fmt::format("{:.{}f} tokens/s, ", rate, rate < 10 ? 1 : 0)) +
         (left < 100 ? fmt::format("{:.0f} s", std::ceil(left)) : duration_text(left)) + " left";
}

ProgressStyle progress_style_of_stderr() {
  return ::isatty(STDERR_FILENO) == 1 ? ProgressStyle::bar : ProgressStyle::lines;
}

std::size_t terminal_columns() {
  winsize size{};
  if (::ioctl(STDERR_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return default_columns;
  return size.ws_col;
}

Progress::Options Progress::for_stderr(LogFormat format) {
  return {progress_style_of_stderr(), terminal_columns(), format, true};
}

Progress::Progress(std::ostream& out, Options options) : out_{out}, options_{options} {
  if (!options_.has_clock || options_.style != ProgressStyle::bar) return;
  clock_ = std::jthread{[this](const std::stop_token& stop) {
    const auto has_ended = [&stop] { return stop.stop_requested(); };
    std::condition_variable_any timer;
    std::unique_lock lock{mutex_};
    while (!timer.wait_for(lock, stop, std::chrono::milliseconds{250}, has_ended)) draw();
  }};
}

Progress::~Progress() {
  clock_ = {};  // This stops and joins the thread.
  clear();
}

void Progress::begin(std::string title, std::uint64_t total) {
  HIPPOCRYPT_CHECK(total > 0);
  const std::lock_guard lock{mutex_};
  clear();
  running_ = true;
  title_ = std::move(title);
  detail_.clear();
  has_pace_ = false;
  total_ = total;
  done_ = 0;
  quarters_said_ = 0;
  tokens_ = 0;
  stage_began_ = Clock::now();
  if (options_.style == ProgressStyle::lines && is_stage_told()) write_progress(title_ + " ...");
  draw();
}

void Progress::advance(std::uint64_t count, std::string_view detail) {
  const std::lock_guard lock{mutex_};
  if (!running_) return;  // a straggler after the end of its stage
  detail_ = detail;
  has_pace_ = false;
  advance_locked(count);
}

void Progress::advance_tokens(std::uint64_t count, std::uint64_t tokens) {
  const std::lock_guard lock{mutex_};
  if (!running_) return;
  tokens_ += tokens;
  const std::uint64_t done = done_ + std::min(count, total_ - done_);
  if (done > 0) {
    has_pace_ = true;
    detail_ = pace_text(tokens_, seconds_since(stage_began_),
                        static_cast<double>(total_ - done) / static_cast<double>(done));
  }
  advance_locked(count);
}

void Progress::advance_locked(std::uint64_t count) {
  done_ += std::min(count, total_ - done_);
  const std::uint64_t quarter = share(done_, total_, quarters);
  // The last quarter is said by end().
  if (options_.style == ProgressStyle::lines && quarter > quarters_said_ && quarter < quarters &&
      is_stage_told()) {
    quarters_said_ = quarter;
    const bool is_long = seconds_since(stage_began_) > 60 && has_pace_;
    write_progress(
        fmt::format("{}: {}/{}{}", title_, done_, total_, is_long ? ", " + detail_ : ""));
  }
  draw();
}

void Progress::end(std::string_view summary) {
  const std::lock_guard lock{mutex_};
  clear();
  running_ = false;
  if (options_.style != ProgressStyle::quiet && is_stage_told())
    write_progress(title_ + ": " + std::string{summary});
  draw();
}

void Progress::note(const Notice& notice) {
  record_notice(notice);
  const std::lock_guard lock{mutex_};
  clear();
  if (options_.style != ProgressStyle::quiet) write(notice);
  draw();
}

void Progress::show(State state) {
  const std::lock_guard lock{mutex_};
  const bool is_log =
      options_.style == ProgressStyle::lines || options_.style == ProgressStyle::ends;
  if (is_log && state.share && Clock::now() - last_line_ >= std::chrono::minutes{1}) {
    write_progress(state.title + ": " + state.detail);
  }
  shown_ = std::move(state);
  draw();
}

void Progress::hide() {
  const std::lock_guard lock{mutex_};
  shown_.reset();
  clear();
  draw();
}

void Progress::write(const Notice& notice) {
  last_line_ = Clock::now();
  constexpr std::size_t widest_line = 120;
  std::string line = log_line(options_.format, notice);
  if (options_.is_brief && line.size() > widest_line) {
    line.pop_back();
    line = wrap_text(line, "  ", widest_line).substr(2);
  }
  out_ << line << std::flush;
}

bool Progress::is_stage_told() const {
  return !options_.is_brief || seconds_since(stage_began_) > 60;
}

std::string Progress::bar_line() const {
  const State state = shown_.value_or(
      State{title_, static_cast<double>(done_) / static_cast<double>(total_),
            fmt::format("{}/{}{}{}", done_, total_, detail_.empty() ? "" : " ", detail_)});
  std::string line = options_.has_clock ? clock_text(seconds_since(created_)) + ' ' : "";
  line += state.title;
  if (state.share) {
    // The bar gives way to the figures.
    const std::size_t others = line.size() + state.detail.size() + std::string_view{" []  "}.size();
    const std::size_t room = options_.columns - std::min(options_.columns, others);
    line += " [" + bar_of(*state.share, std::clamp(room, least_bar_columns, bar_columns)) + "] ";
    line += state.detail;
  }
  // A line that wraps could not be redrawn.
  if (line.size() >= options_.columns) line.resize(options_.columns > 0 ? options_.columns - 1 : 0);
  return line;
}

void Progress::draw() {
  if (options_.style != ProgressStyle::bar || !(running_ || shown_)) return;
  std::string line = bar_line();
  if (line == drawn_) return;
  const std::size_t left_over = drawn_.size() > line.size() ? drawn_.size() - line.size() : 0;
  // With the cursor at the line's start, a warning that others print meanwhile overwrites it.
  out_ << '\r' + line + std::string(left_over, ' ') + (shown_ ? "\r" : "") << std::flush;
  drawn_ = std::move(line);
}

void Progress::clear() {
  if (drawn_.empty()) return;
  out_ << '\r' << std::string(drawn_.size(), ' ') << '\r' << std::flush;
  drawn_.clear();
}

}  // namespace hippocrypt::cli
