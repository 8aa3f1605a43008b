#pragma once
// The measured limits from which the advice on a run's outlook is derived.

#include <cstdint>

#include "app/settings/factor_setting.hpp"
#include "app/settings/output_recipe.hpp"
#include "federation/common/federation_config.hpp"
#include "task/config/name_layout.hpp"

namespace hippocrypt::app {

/// Holds fits to runs on public corpora: a study scores `best` / (1 + (noise /
/// `halving_noise`)^`noise_power`), and a hospital with n patients alone `best_at_home` - `deficit`
/// / n^`power`.
struct MeasuredTask {
  const char *model, *words;
  double best, halving_noise, best_at_home, deficit, power, noise_power = 1;
};
inline constexpr MeasuredTask measured_extraction{"MiniLM", "strict F1 on PHEE", 73.8, 10, 78, 65,
                                                  0.39};
inline constexpr MeasuredTask measured_labels{
    "MiniLM", "macro F1 on medical abstracts", 61, 9.5, 58.5, 170, 0.59};
inline constexpr MeasuredTask measured_fields{
    "names", "accuracy on a registry's fields", 92, 1300, 90, 62, 0.355, 0.27};
/// The most remaining noise with which each outlook was measured.
struct NoiseLimits {
  double good, partial;
  const char* basis;
  MeasuredTask task = {};  ///< It has no words if none was measured.
  const char* assumption = "a pretrained model, and ";
  const char* remedy = "";
};
inline NoiseLimits noise_limits(const federation::FederationConfig& config) {
  if (config.task.tagging == task::Tagging::mentions)
    return {2.2, 8, "four English corpora",
            config.task.kinds.empty() ? MeasuredTask{} : measured_extraction};
  // Most of many values are rare, so they need far less noise than a few.
  if (task::picks_one_of_many(config.task))
    return {0.18, 3, "emergency visits with 888 codes", {}, ""};
  if (config.task.matches_names())
    return {2.2,
            30,
            "six fields whose names the notes often state",
            measured_fields,
            "",
            "\n- Names that notes use for the labels (--names) cost no epsilon."};
  if (config.has_head())
    return {1, 6.5, "four English corpora",
            config.task.labels.empty() ? MeasuredTask{} : measured_labels};
  if (config.trains_output() && builds_on_lists(config))
    return {1, 4.5, "emergency visits with 888 codes, after a public start"};
  if (config.trains_output()) return {1, 3, "three corpora with short answers"};
  if (config.task.writes_answers() && config.task.has_examples() && trains_on_kept_states(config))
    return {2, 20, "one corpus with answers of one sentence"};
  return {1.5, 9, "how a decoder learned to extract facts from one corpus"};
}

/// Fewer steps do not learn a task, however little noise they have.
inline constexpr std::uint64_t least_steps_to_learn = 12;

}  // namespace hippocrypt::app
