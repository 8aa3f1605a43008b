#pragma once
// Rehearses the costliest batch that the settings allow. It is made of dummies, so that its time
// depends on no patient. Nothing is charged, and no result changes.

#include "federation/client/training/gradient_source.hpp"

namespace hippocrypt::federation {

/// Measures the work of one step. Errors: cancelled, those of the backend, io.
Result<Seconds> time_full_batch(LocalModel& local, const Watcher& watcher);

/// Does the same for stored features: those of a batch, and of at least `tokens` tokens.
Seconds time_stored_batch(LocalModel& local, std::size_t tokens);

/// Gives an external engine the longest sequence, so that a lack of memory shows before any charge,
/// and not for one patient. Errors: those of add_engine_gradients.
Status try_engine(LocalModel& local);

}  // namespace hippocrypt::federation
