#include "cli/commands/training_display.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace hippocrypt::cli {

using federation::WorkKind;

TrainingDisplay::TrainingDisplay(Progress& progress, std::size_t hospitals, std::uint32_t rounds,
                                 std::function<double()> now)
    : progress_{progress}, hospitals_{hospitals}, rounds_{rounds}, now_{std::move(now)} {
  progress_.show({"preparing the model and the notes"});
}

void TrainingDisplay::hear(const federation::WorkReport& report) {
  const std::lock_guard lock{mutex_};
  if (report.kind == WorkKind::scoring) {
    return progress_.show({"private evaluation",
                           static_cast<double>(report.done) / static_cast<double>(report.total),
                           fmt::format("{}/{}", report.done, report.total)});
  }
  if (phase_ && report.kind < phase_->kind) return;  // This hospital is behind the others.
  if (!phase_ || report.kind != phase_->kind) phase_ = Phase{report.kind, now_()};
  phase_->tokens += report.tokens;
  if (report.kind == WorkKind::training && report.done > 0) ++phase_->steps_timed;
  if (report.round < phase_->round) return;
  if (report.round > phase_->round) phase_->latest.clear();
  phase_->round = report.round;
  phase_->latest[report.hospital] = report;
  if (report.kind == WorkKind::training) return show_training(report.total);
  show_evaluation();
}

void TrainingDisplay::show_training(std::uint64_t steps_per_round) {
  const std::uint64_t round_steps = steps_per_round * hospitals_;
  std::uint64_t done = (std::max(phase_->round, 1U) - 1) * round_steps;
  for (const auto& [hospital, report] : phase_->latest) done += report.done;
  const std::uint64_t total = std::max(done, rounds_ * round_steps);
  std::string detail = fmt::format("step {}/{}", done, total);
  if (phase_->steps_timed > 0) {
    detail += ", " + pace_text(phase_->tokens, now_() - phase_->began,
                               static_cast<double>(total - done) /
                                   static_cast<double>(phase_->steps_timed));
  }
  progress_.show({fmt::format("round {}/{}", phase_->round, rounds_),
                  static_cast<double>(done) / static_cast<double>(total), detail});
}

void TrainingDisplay::show_evaluation() {
  double share = 0;
  bool is_under_way = false;
  for (const auto& [hospital, report] : phase_->latest) {
    share += static_cast<double>(report.done) /
             static_cast<double>(std::max<std::uint64_t>(report.total, 1) * hospitals_);
    is_under_way = is_under_way || report.done < report.total;
  }
  const bool is_before = phase_->kind == WorkKind::loss_before;
  if (!is_under_way) {
    return progress_.show({is_before ? "waiting for the first round" : "finishing the run"});
  }
  std::string detail = fmt::format("{:.0f} %", 100 * share);
  if (share > 0) {
    detail += ", " + pace_text(phase_->tokens, now_() - phase_->began, (1 - share) / share);
  }
  progress_.show({is_before ? "held-out loss before" : "held-out loss after", share, detail});
}

}  // namespace hippocrypt::cli
