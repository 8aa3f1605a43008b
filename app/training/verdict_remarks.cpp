#include "app/training/verdict_remarks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text_table.hpp"
#include "federation/common/config_warnings.hpp"
#include "federation/common/parts/parts.hpp"
#include "task/notes/bootstrap.hpp"

namespace hippocrypt::app {
namespace {

/// A held-out loss has clearly risen if it exceeds its lowest value by this share and this much.
constexpr double clear_share = 0.05, clear_rise = 0.02;
/// A hospital's score is far below that of all if the difference is at least this.
constexpr double far_below = 0.15;
constexpr std::size_t most_named = 3;

/// Returns whether the training loss after a round was lower than that until the round.
bool training_loss_fell(const LearningCurve& curve, double round) {
  double until = events::unknown, later = 0, count = 0;
  for (const Point& point : curve_points(curve, &RoundLosses::training)) {
    if (point.x <= round) {
      until = point.y;
    } else {
      later += point.y;
      ++count;
    }
  }
  return count > 0 && later / count < until;
}

}  // namespace

std::string curve_remarks(const federation::FederationConfig& config,
                          const federation::RunRecord& record, const LearningCurve& curve) {
  const std::vector<Point> heldout = curve_points(curve, &RoundLosses::heldout);
  if (heldout.size() < 3 || !may_advise(config)) return {};
  const Point lowest = *std::ranges::min_element(heldout, {}, &Point::y), last = heldout.back();
  std::string text;
  const bool overfits = federation::Parts{config}.readout().loss_ranks_models && lowest.x > 0 &&
                        last.y > (1 + clear_share) * lowest.y + clear_rise &&
                        training_loss_fell(curve, lowest.x);
  if (overfits) {
    text += fmt::format(
        " Training overfitted after round {}: the held-out loss rose from {:.4f} to {:.4f} while "
        "the training loss fell.",
        lowest.x, lowest.y, last.y);
  }
  if (record.kept_round == 0) {
    if (!overfits) return text;
    return text +
           " The adapter is that of the last round, so a run with fewer epochs may be better.";
  }
  if (record.rounds < record.rounds_planned)
    text += " The run stopped early, because the held-out loss no longer fell.";
  return text + fmt::format(" The adapter is that of round {}, which had the lowest held-out loss.",
                            record.kept_round);
}

std::string hospital_remark(const task::TaskMeasure& measure) {
  std::vector<std::pair<double, std::string>> failing;
  for (const auto& [name, score] : measure.groups) {
    const auto [low, high] = notes::wilson_interval(score.value, static_cast<double>(score.cases));
    if (score.value > measure.value - far_below || high >= measure.value) continue;
    failing.emplace_back(score.value, fmt::format("{} ({:.1f} % on {} held-out cases)", name,
                                                  100 * score.value, score.cases));
  }
  if (failing.empty()) return {};
  std::ranges::sort(failing);
  std::vector<std::string> names;
  for (std::size_t i = 0; i < std::min(failing.size(), most_named); ++i)
    names.push_back(failing[i].second);
  if (failing.size() > most_named)
    names.push_back(fmt::format("{} more", failing.size() - most_named));
  return fmt::format(" The model is much worse at {}.", word_list(names, "and"));
}

}  // namespace hippocrypt::app
