#pragma once
// How far a hospital's work has come. Token counts and times depend on its patients, so this is no
// message and no event: it reaches the hospital's own display by a call, and has no encoding.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>

namespace hippocrypt::federation {

enum class WorkKind : std::uint8_t { features, loss_before, training, loss_after, scoring };

/// Each evaluation and each round begins with a report in which `done` is 0.
struct WorkReport {
  WorkKind kind = WorkKind::training;
  std::size_t hospital = 0;  ///< The index in the configuration's hospitals.
  std::uint32_t round = 0;   ///< It counts from 1, and is 0 outside training.
  std::uint64_t done = 0;  ///< Micro-batches of features, steps, tokens of a loss, or scored units.
  std::uint64_t total = 0;
  std::uint64_t tokens = 0;  ///< The tokens since the hospital's last report.
};

/// It is called on the thread that does the work, and may be empty.
using WorkListener = std::function<void(const WorkReport&)>;

/// It is called on that thread before a step, and again between its charge and its work. To prevent
/// the step, it waits until `stop` is set and returns false.
using BeforeStep = std::function<bool(const std::atomic<bool>& stop)>;

}  // namespace hippocrypt::federation
