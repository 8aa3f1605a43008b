#pragma once
// Progress of long work: a bar that redraws itself on a terminal, plain lines elsewhere. It goes to
// standard error, so that --json on standard output stays clean.

#include <chrono>
#include <cstdint>
#include <iosfwd>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include "base/progress_listener.hpp"
#include "cli/support/app_names.hpp"
#include "cli/support/service.hpp"

namespace hippocrypt::cli {

enum class ProgressStyle {
  bar,    ///< one line, redrawn
  lines,  ///< a line at the start, at each quarter and at the end
  ends,   ///< a line at the end
  quiet,  ///< nothing
};

/// Bar if standard error is a terminal, lines otherwise.
ProgressStyle progress_style_of_stderr();
/// Columns of the terminal on standard error; 80 if it has none to tell.
std::size_t terminal_columns();

/// Returns "412 tokens/s, 12 m 03 s left" for work that took `seconds`, of which `times_left` as
/// much remains. Without tokens it has no speed.
std::string pace_text(std::uint64_t tokens, double seconds, double times_left);

/// One stage of work after another, each with its bar: begin, advance..., end. Every function may
/// be called from any thread.
class Progress final : public ProgressListener {
 public:
  struct Options {
    ProgressStyle style = ProgressStyle::lines;
    std::size_t columns = 80;  ///< a bar's line is kept shorter than this
    LogFormat format = LogFormat::plain;
    /// A bar's line begins with the time since construction, and is redrawn every second.
    bool has_clock = false;
    /// Stages get lines only once they have taken a minute, and long lines are wrapped.
    bool is_brief = false;
  };
  /// Returns the options for long work on standard error.
  static Options for_stderr(LogFormat format = LogFormat::plain);

  /// Describes work that does not come in stages.
  struct State {
    std::string title;
    std::optional<double> share = {};  ///< It runs from 0 to 1; without it there is no bar.
    std::string detail = {};
  };

  /// `out` must outlive this.
  Progress(std::ostream& out, Options options);
  /// Clears an unfinished bar, so that what is printed next starts on an empty line.
  ~Progress() override;
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  const Options& options() const { return options_; }

  void begin(std::string title, std::uint64_t total) override;
  void advance(std::uint64_t count = 1, std::string_view detail = {}) override;
  void advance_tokens(std::uint64_t count, std::uint64_t tokens) override;
  void end(std::string_view summary) override;
  void note(const Notice& notice) override;

  /// Draws `state` in the place of any stage until hide(). Off a terminal, a state with a share
  /// becomes a line if there has been none for a minute.
  void show(State state);
  void hide();

  /// Keeps the line off the terminal while it lives, so that results can be printed there. Its
  /// thread must not call the Progress meanwhile.
  class Pause {
   public:
    explicit Pause(Progress& progress) : lock_{progress.mutex_} { progress.clear(); }

   private:
    std::lock_guard<std::mutex> lock_;
  };

 private:
  using Clock = std::chrono::steady_clock;
  void advance_locked(std::uint64_t count);
  void write(const Notice& notice);
  void write_progress(std::string line) { write(Notice::info("progress", std::move(line))); }
  bool is_stage_told() const;
  std::string bar_line() const;
  void draw();
  void clear();

  std::mutex mutex_;  // guards all below
  std::ostream& out_;
  Options options_;
  bool running_ = false;
  std::string title_;
  std::string detail_;
  bool has_pace_ = false;  // detail_ has the time that is left
  std::string drawn_;
  std::uint64_t total_ = 1;
  std::uint64_t done_ = 0;
  std::uint64_t quarters_said_ = 0;
  std::uint64_t tokens_ = 0;
  std::optional<State> shown_;
  const Clock::time_point created_ = Clock::now();
  Clock::time_point stage_began_ = created_, last_line_ = created_;
  std::jthread clock_;
};

/// Returns the options for the log of a run. One in JSON keeps every line.
inline Progress::Options briefly_unless(bool verbose, Progress::Options options) {
  options.is_brief = !verbose && options.format != LogFormat::json;
  return options;
}

}  // namespace hippocrypt::cli
