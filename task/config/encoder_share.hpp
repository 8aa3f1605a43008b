#pragma once
// The share of the clipping norm that the encoder's mean has beside name features.

#include <cmath>

#include "task/config/name_layout.hpp"

namespace hippocrypt::task {

/// Returns the usual length of the whitened mean, or 0 without an encoder. Selected words tell
/// several fields apart better than the mean does, and its weights for very many labels are mostly
/// noise.
inline double encoder_share(const TaskConfig& task) {
  if (!task.uses_encoder) return 0;
  const auto whole = double{NameLayout::encoder_scale()};
  if (task.labels.size() > most_labels_with_inputs) return whole / 5;
  const std::size_t fields = task.selected_words ? label_fields(task).size() : 1;
  return whole / std::sqrt(static_cast<double>(fields));
}

}  // namespace hippocrypt::task
