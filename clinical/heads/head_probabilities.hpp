#pragma once
// Runs windows through an encoder and its head. Single-byte weights flip some of the decisions that
// are nearly tied, so a window with many of those is computed again with finer weights.

#include "clinical/heads/window_batch.hpp"

namespace hippocrypt::task {

/// Returns what ClassifierHead::probabilities does. No window's rows depend on the other windows.
Result<MatrixT<double>> head_probabilities(TaskModel& model, const WindowBatch& packed);

}  // namespace hippocrypt::task
