#include "task/scoring/loss_judgement.hpp"

#include <fmt/format.h>

#include "task/notes/bootstrap.hpp"

namespace hippocrypt::task {
namespace {

double per_token(double loss, const SummedLosses& sum) {
  return loss / static_cast<double>(sum.tokens);
}

/// Returns how much lower the trained model's loss is than `other`.
ScoreGain loss_gain(std::span<const PatientLosses> patients, double SummedLosses::*other) {
  const auto gain_in = [other](const SummedLosses& sum) {
    return per_token(sum.*other - sum.after, sum);
  };
  std::vector<double> draws;
  notes::for_each_draw(patients.size(), [&](const std::vector<std::size_t>& drawn) {
    SummedLosses sum;
    for (const std::size_t patient : drawn) sum += patients[patient].answers;
    draws.push_back(gain_in(sum));
  });
  const auto [low, high] = notes::interval_around(gain_in(sum_of_answers(patients)), draws);
  return {low, high, patients.size()};
}

}  // namespace

SummedLosses sum_of_answers(std::span<const PatientLosses> patients) {
  SummedLosses sum;
  for (const PatientLosses& patient : patients) sum += patient.answers;
  return sum;
}

Judgement judge_losses(std::span<const PatientLosses> patients, const std::string& start,
                       const std::string& basis, bool is_start_lost) {
  const SummedLosses all = sum_of_answers(patients);
  SummedLosses copied;
  for (const PatientLosses& patient : patients) copied += patient.copied;
  const ScoreGain gain = loss_gain(patients, &SummedLosses::before);
  const ScoreGain over_baseline = loss_gain(patients, &SummedLosses::without_note);
  TrainingGains gains{.over_baselines = {over_baseline},
                      .has_less_content = copied.after > copied.before};
  if (!is_start_lost) gains.over_start = gain;

  const char* verb = gain.is_better() ? "fell" : "rose";
  std::string finding = fmt::format(
      "the held-out loss {} from {:.4f} ({}) to {:.4f} on {}{}. It {} a model of the answers that "
      "ignores the note ({:.4f})",
      gain.is_clear() ? verb : "went", per_token(all.before, all), start, per_token(all.after, all),
      basis, doubt_about(gain), over_baseline.is_better() ? "beats" : "does not clearly beat",
      per_token(all.without_note, all));
  if (copied.tokens > 0) {
    finding += fmt::format(
        ". On rare tokens that answers copy from the note, the loss {} from "
        "{:.4f} to {:.4f}",
        gains.has_less_content ? "rose" : "went", per_token(copied.before, copied),
        per_token(copied.after, copied));
  }
  if (is_start_lost) finding += lost_start_remark;
  return {outcome_of(gains), std::move(finding)};
}

}  // namespace hippocrypt::task
