#pragma once
// Derives the lengths of the task generation from public settings alone.

#include <algorithm>
#include <cstddef>

#include "task/config/task_config.hpp"

namespace hippocrypt::task {

/// Is the default of training.max_note_tokens, which holds a prompt with its answer.
inline constexpr std::size_t usual_example_tokens = 1024;
inline constexpr std::size_t usual_answer_tokens = 256;

/// Estimates the tokens of a prompt besides its input. Where that is too few, the input is
/// shortened further.
inline std::size_t prompt_frame_tokens(const TaskConfig& task) {
  const std::size_t bytes = task.instruction.size() + template_of(task).size();
  return (task.format == PromptFormat::chat ? 32 : 4) + bytes / 3;
}

/// Returns whether a prompt is cut by the task's settings alone, and so alike in training and in
/// use. Under the first rules, training shortens an input until its answer fits.
inline bool has_fixed_prompt_limit(const TaskConfig& task) { return task.reading > 1; }
/// Such a prompt is cut further only if it would leave an answer fewer tokens than these.
inline constexpr std::size_t least_answer_room = 4;

/// Fills in the limits of the answer and the input that `task` leaves open. A prompt then fits into
/// a training example, and together with the longest answer into the model's context.
inline void derive_answer_lengths(TaskConfig& task, std::size_t example_tokens,
                                  std::size_t context) {
  const std::size_t most_reserved = example_tokens / (task.max_answer_tokens > 0 ? 2 : 4);
  if (task.max_answer_tokens == 0) {
    const std::size_t wanted = std::max(usual_answer_tokens, example_tokens / 4);
    task.max_answer_tokens =
        static_cast<std::uint32_t>(std::clamp<std::size_t>(context / 4, 1, wanted));
  }
  if (task.window > 0) return;
  if (has_fixed_prompt_limit(task))
    example_tokens -= std::min<std::size_t>(task.max_answer_tokens, most_reserved);
  const std::size_t prompt =
      std::min(example_tokens, context - std::min<std::size_t>(context, task.max_answer_tokens));
  const std::size_t input = prompt - std::min(prompt, prompt_frame_tokens(task));
  task.window = static_cast<std::uint32_t>(std::max<std::size_t>({input, prompt / 4, 2}));
}

/// Stands in place of the middle of an input that is too long.
inline constexpr std::string_view omission_mark = " [...]";

}  // namespace hippocrypt::task
