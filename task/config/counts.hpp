#pragma once
// The shapes of the counts that predictions become. A shape determines its measure, so that the
// aggregator can derive it from noisy sums without any code of the task.

#include <cstddef>
#include <cstdint>

namespace hippocrypt::task {

enum class CountKind : std::uint8_t {
  loss,       ///< a unit's mean loss up to the clip, and what that leaves of the clip
  facts,      ///< true, false and missed facts
  confusion,  ///< notes by true label (row) and predicted label (column)
  labels      ///< true, false and missed predictions of each label in turn
};

struct CountLayout {
  CountKind kind = CountKind::loss;
  std::size_t labels = 0;

  std::size_t size() const {
    if (kind == CountKind::loss) return 2;
    if (kind == CountKind::facts) return 3;
    return labels * (kind == CountKind::confusion ? labels : 3);
  }
};

}  // namespace hippocrypt::task
