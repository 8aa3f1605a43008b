#pragma once
// Selects words from a noisy table of their counts, or of words and labels. It reads nothing else
// that depends on patients, so it costs no privacy beyond the step that released the table.

#include "task/config/name_layout.hpp"

namespace hippocrypt::task {

/// The table is a mean over `patients`, and its sum has noise of this standard deviation.
struct TableNoise {
  double patients = 1, deviation = 0;
};

/// Fills the slots of the slices whose table a round has added to `values`, and clears that.
void select_words(const TaskConfig& task, std::size_t round, TableNoise noise,
                  std::span<float> values);

}  // namespace hippocrypt::task
