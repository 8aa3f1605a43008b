#include "cli/commands/training_display.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "federation/common/parts/parts.hpp"

namespace hippocrypt::cli {

using federation::WorkKind;

LoraPhase LoraPhase::of(const federation::FederationConfig& config) {
  const federation::Parts parts{config};
  const auto stage = parts.model_stage();
  if (config.head.rounds == 0 || !stage) return {};
  // The settings do not give the layers of a model that runs whole, so all count as adapted.
  const std::size_t layers = config.layers_used(1);
  const double adapted = static_cast<double>(parts.adapted_layers(1)) / static_cast<double>(layers);
  // The backward pass of a layer with its gradients takes 1.7 times as long as the forward pass.
  return {config.head.rounds + 1, static_cast<double>(stage->steps), config.privacy.sampling_rate,
          config.privacy.expected_lot * config.training.patient_step_tokens(), 1 + 1.7 * adapted};
}

TrainingDisplay::TrainingDisplay(Progress& progress, std::size_t hospitals, std::uint32_t rounds,
                                 std::function<double()> now, LoraPhase lora)
    : progress_{progress},
      hospitals_{hospitals},
      rounds_{rounds},
      now_{std::move(now)},
      lora_{lora} {
  progress_.show({"preparing the model and the notes"});
}

void TrainingDisplay::hear(const federation::WorkReport& report) {
  const std::lock_guard lock{mutex_};
  if (report.kind == WorkKind::scoring) {
    if (!scoring_began_) scoring_began_ = now_();
    return progress_.show({"evaluation with noise",
                           static_cast<double>(report.done) / static_cast<double>(report.total),
                           fmt::format("{}/{}", report.done, report.total)});
  }
  // An evaluation can take longer than all steps together, so it does not count as their time.
  if (const auto began = std::exchange(scoring_began_, std::nullopt); began && phase_)
    phase_->began += now_() - *began;
  if (report.kind == WorkKind::features) return show_features(report);
  if (features_ && report.kind == WorkKind::loss_before) return;  // It is computed from them.
  if (phase_ && report.kind < phase_->kind) return;  // This hospital is behind the others.
  const bool begins_lora =
      phase_ && phase_->round < lora_.first_round && report.round >= lora_.first_round;
  if (!phase_ || report.kind != phase_->kind || begins_lora) phase_ = Phase{report.kind, now_()};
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
  const bool is_head = phase_->round < lora_.first_round;
  if (is_head && !lora_seconds_) {
    detail += fmt::format(", slower from round {}", lora_.first_round);
  } else if (phase_->steps_timed > 0) {
    const double seconds = std::max(now_() - phase_->began, 1e-3);
    const std::uint64_t end = is_head ? (lora_.first_round - 1) * round_steps : total;
    const double times_left =
        static_cast<double>(end - done) / static_cast<double>(phase_->steps_timed);
    detail += ", " + pace_text(phase_->tokens, seconds,
                               times_left + (is_head ? lora_seconds_.value_or(0) / seconds : 0));
  }
  progress_.show({fmt::format("round {}/{}", phase_->round, rounds_),
                  static_cast<double>(done) / static_cast<double>(total), detail});
}

double TrainingDisplay::share_of(const Phase& phase) const {
  double share = 0;
  for (const auto& [hospital, report] : phase.latest) {
    share += static_cast<double>(report.done) /
             static_cast<double>(std::max<std::uint64_t>(report.total, 1) * hospitals_);
  }
  return share;
}

void TrainingDisplay::show_features(const federation::WorkReport& report) {
  if (!features_) features_ = Phase{report.kind, now_()};
  features_->tokens += report.tokens;
  features_->latest[report.hospital] = report;
  const double share = share_of(*features_), seconds = std::max(now_() - features_->began, 1e-3);
  std::string detail = fmt::format("{:.0f} %", 100 * share);
  if (features_->tokens > 0) {
    const auto tokens = static_cast<double>(features_->tokens);
    const double step_tokens = std::min(lora_.sampling_rate * tokens / share,
                                        lora_.most_step_tokens * static_cast<double>(hospitals_));
    const double times_for_lora = lora_.steps * step_tokens * lora_.token_cost / tokens;
    lora_seconds_ = times_for_lora * seconds;
    detail += ", " + pace_text(features_->tokens, seconds, (1 - share) / share + times_for_lora);
  }
  progress_.show({"computing features", share, detail});
}

void TrainingDisplay::show_evaluation() {
  const double share = share_of(*phase_);
  const bool is_under_way = std::ranges::any_of(
      phase_->latest, [](const auto& entry) { return entry.second.done < entry.second.total; });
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
