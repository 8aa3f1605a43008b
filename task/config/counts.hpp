#pragma once
// The shapes of the counts that predictions become. A shape determines its measure, so that the
// aggregator can derive it from noisy sums without any code of the task.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace hippocrypt::task {

enum class CountKind : std::uint8_t {
  loss,       ///< a unit's mean loss up to the clip, and what that leaves of the clip
  facts,      ///< true, false and missed facts
  confusion,  ///< notes by true label (row) and predicted label (column)
  labels,     ///< true, false and missed predictions of each label in turn
  codes,      ///< those of all labels together
  fields,     ///< the counts of each field in turn
  rouge       ///< each answer's ROUGE-L or F1 of items, and what that leaves of 1
};

struct CountLayout {
  CountKind kind = CountKind::loss;
  std::size_t labels = 0;
  bool multi_label = false;
  std::vector<CountLayout> fields = {};  ///< of CountKind::fields
  std::string name = {};                 ///< of a field
  /// Says that two counts of copied phrases follow those of CountKind::rouge.
  bool has_content = false;

  std::size_t size() const {
    if (kind == CountKind::loss || kind == CountKind::rouge) return has_content ? 4 : 2;
    if (kind == CountKind::facts || kind == CountKind::codes) return 3;
    std::size_t sum = labels * (kind == CountKind::confusion ? labels : 3);
    for (const CountLayout& field : fields) sum += field.size();
    return sum;
  }
};

}  // namespace hippocrypt::task
