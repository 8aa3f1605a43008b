#pragma once
// What the recipe, the writers and the card need to know about a task's kind of head.

#include "task/config/task_config.hpp"

namespace hippocrypt::task {

/// The defaults are those of a linear head, and of a decoder.
struct HeadTraits {
  bool follows_effort = true;   ///< training.effort changes its steps.
  bool gives_evidence = false;  ///< It quotes a sentence for each label.
  bool loads_in_peft = true;    ///< Otherwise labels.py applies it.
  const char* untrained_title = "untrained head";
  /// The usual length of the encoder's whitened features, which is their share of the clipping
  /// norm. It is 0 without an encoder.
  double encoder_share = 1;
};

HeadTraits head_traits(const TaskConfig& task);

}  // namespace hippocrypt::task
