#pragma once
// Takes a large batch through a model in groups of sequences. A group's activations stay in the
// caches of one core, and threads do not wait for each other after every operation.

#include <functional>

#include "model/core/batch.hpp"

namespace hippocrypt::model {

/// Returns `compute(batch)`, which has `rows` rows and a column for each token. `compute` must be
/// thread-safe and keep sequences apart. Errors: that of the first group that fails.
Result<Matrix> compute_in_groups(const Batch& batch, std::size_t rows, std::size_t threads,
                                 const std::function<Result<Matrix>(const Batch&)>& compute);

}  // namespace hippocrypt::model
