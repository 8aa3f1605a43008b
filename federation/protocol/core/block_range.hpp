#pragma once
// Which blocks of a model a blind server holds.

#include <algorithm>
#include <cstdint>
#include <limits>
#include <string>

namespace hippocrypt::protocol {

/// Both ends included; by default all blocks.
struct BlockRange {
  std::uint32_t first = 0;
  std::uint32_t last = std::numeric_limits<std::uint32_t>::max();

  bool holds(std::uint32_t block) const { return first <= block && block <= last; }
  /// What there is of it in a model of so many blocks, at least one.
  BlockRange within(std::size_t blocks) const {
    return {first, std::min(last, static_cast<std::uint32_t>(blocks - 1))};
  }
  std::size_t count() const { return first <= last ? std::size_t{last} - first + 1 : 0; }
  friend bool operator==(const BlockRange&, const BlockRange&) = default;
};

/// "layer 3", "layers 0 to 15", "all layers", "all layers from 3".
inline std::string describe(const BlockRange& range) {
  if (range == BlockRange{}) return "all layers";
  if (range.last == BlockRange{}.last) return "all layers from " + std::to_string(range.first);
  if (range.first == range.last) return "layer " + std::to_string(range.first);
  return "layers " + std::to_string(range.first) + " to " + std::to_string(range.last);
}

}  // namespace hippocrypt::protocol
