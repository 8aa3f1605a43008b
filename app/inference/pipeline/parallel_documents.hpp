#pragma once
// Gives each thread documents of its own, from their tokens to their mentions. Threads that share a
// batch would wait for each other, and for whatever only one of them can do.

#include <atomic>
#include <cstddef>
#include <span>

#include "task/prediction.hpp"

namespace hippocrypt::app {

/// Returns what `predictor` returns for all documents at once. It must be thread-safe, and
/// `progress` is called by one thread at a time.
Result<task::Predictions> predict_in_parallel(task::Predictor& predictor,
                                              std::span<const task::Document> documents,
                                              std::size_t threads, ProgressListener& progress,
                                              const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
