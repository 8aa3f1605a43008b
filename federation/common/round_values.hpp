#pragma once
// Says which values of the adapter's flat form travel in each round. Every party derives it from
// the settings, so the length of no message depends on a note.

#include <cstdint>
#include <utility>
#include <vector>

namespace hippocrypt::federation {

struct ValueRange {
  std::size_t first = 0, count = 0;

  std::size_t end() const { return first + count; }
  bool operator==(const ValueRange&) const = default;
};

class RoundValues {
 public:
  struct OfPhase {
    std::uint64_t last_round = 0;
    /// An update has these values. With shared noise, they are the cells of the step's gradient.
    ValueRange update = {};
    /// The aggregator changes these, also by what it selects from a table.
    ValueRange changed = {};
  };

  /// With this one, every message has all values.
  RoundValues() = default;
  /// The phases are in order, and the last one has no end.
  RoundValues(std::size_t all, std::vector<OfPhase> phases)
      : all_{all}, phases_{std::move(phases)} {}

  std::size_t all() const { return all_; }
  /// Rounds count from 1.
  OfPhase at(std::uint64_t round) const;
  std::size_t left_out_of_update(std::uint64_t round) const {
    return all_ - at(round).update.count;
  }

  /// Cuts an update of all values down to those of its round. The others must be zero.
  void narrow(std::uint64_t round, std::vector<float>& update) const;
  /// Puts the zeros back. What follows the round's values, such as counts, stays at the end.
  void widen(std::uint64_t round, std::vector<float>& update) const;

 private:
  std::size_t all_ = 0;
  std::vector<OfPhase> phases_;
};

}  // namespace hippocrypt::federation
