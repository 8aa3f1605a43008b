#include "federation/client/data/window_draw.hpp"

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

#include "base/random.hpp"

namespace hippocrypt::federation {

DataUnit draw_windows(const DataUnit& unit, std::uint64_t seed, std::uint64_t step) {
  if (unit.token_count() <= unit.step_tokens && unit.adapted_tokens() <= unit.step_adapted_tokens)
    return unit;
  // IDs are left out: where a file has none, they may count the rows before the unit's.
  Sha256 own;
  for (const std::uint32_t token : unit.sequences.front().tokens) own.add_u64(token);
  SeededSequence random{seed, "windows " + to_hex(own.add_u64(step).finish())};
  std::vector<std::size_t> order(unit.sequences.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::size_t tokens = 0, adapted = 0;
  for (std::size_t i = 0; i < order.size(); ++i) {
    std::swap(order[i], order[i + random.below(order.size() - i)]);
    tokens += unit.sequences[order[i]].size();
    adapted += unit.sequences[order[i]].adapted_tokens();
    if (tokens > unit.step_tokens || adapted > unit.step_adapted_tokens) order.resize(i);
  }
  if (!unit.sequences.front().rows.empty()) std::ranges::sort(order);
  DataUnit drawn;
  for (const std::size_t at : order) drawn.sequences.push_back(unit.sequences[at]);
  HIPPOCRYPT_CHECK(!drawn.sequences.empty(), "a window is longer than its unit's share of a step");
  return drawn;
}

}  // namespace hippocrypt::federation
