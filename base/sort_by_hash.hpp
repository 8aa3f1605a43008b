#pragma once
// Sorts and searches values whose order begins with a 64-bit hash. Hashes are spread evenly, which
// makes both several times as fast as by comparisons alone.

#include <algorithm>
#include <bit>
#include <cstdint>
#include <functional>
#include <numeric>
#include <span>
#include <vector>

namespace hippocrypt {

/// Gives the order of std::sort. That order must compare `hash_of` first. The first bits of
/// the hashes divide the values into short runs, which are then sorted one by one.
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

/// Returns the position of the first value whose hash is not below `hash`. A few steps from the
/// expected place enclose it, which saves most of the cache misses of a binary search.
template <class Value, class HashOf>
std::size_t lower_bound_of_hash(std::span<const Value> values, std::uint64_t hash,
                                const HashOf& hash_of) {
  const auto hash_at = [&](std::size_t i) { return std::invoke(hash_of, values[i]); };
  const double share = static_cast<double>(hash >> 11U) * 0x1p-53;
  std::size_t begin = static_cast<std::size_t>(share * static_cast<double>(values.size()));
  std::size_t end = begin;
  for (std::size_t step = 64; begin > 0 && hash_at(begin - 1) >= hash; step *= 2)
    begin -= std::min(step, begin);
  for (std::size_t step = 64; end < values.size() && hash_at(end) <= hash; step *= 2)
    end = std::min(end + step, values.size());
  const auto enclosed = values.subspan(begin, end - begin);
  return begin + static_cast<std::size_t>(std::ranges::lower_bound(enclosed, hash, {}, hash_of) -
                                          enclosed.begin());
}

}  // namespace hippocrypt
