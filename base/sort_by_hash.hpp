#pragma once
// Sorts values whose order begins with a 64-bit hash, several times as fast as a comparison sort.

#include <algorithm>
#include <bit>
#include <cstdint>
#include <functional>
#include <numeric>
#include <vector>

namespace hippocrypt {

/// Gives the order of std::sort. That order must compare `hash_of` first. Hashes are spread evenly,
/// so their first bits divide the values into short runs, which are then sorted one by one.
template <class Value, class HashOf>
void sort_by_hash(std::vector<Value>& values, const HashOf& hash_of) {
  if (std::is_sorted(values.begin(), values.end())) return;
  const int bits = std::clamp(static_cast<int>(std::bit_width(values.size())) - 2, 1, 18);
  const auto run_of = [&](const Value& value) {
    return static_cast<std::size_t>(std::invoke(hash_of, value) >> (64 - bits));
  };
  std::vector<std::size_t> next((std::size_t{1} << bits) + 1);
  for (const Value& value : values) ++next[run_of(value) + 1];
  std::partial_sum(next.begin(), next.end(), next.begin());
  std::vector<Value> sorted(values.size());
  for (const Value& value : values) sorted[next[run_of(value)]++] = value;
  std::size_t begin = 0;
  for (const std::size_t end : next) {
    std::sort(sorted.data() + begin, sorted.data() + end);
    begin = end;
  }
  values = std::move(sorted);
}

}  // namespace hippocrypt
