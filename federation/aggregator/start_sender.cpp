#include "federation/aggregator/start_sender.hpp"

#include <algorithm>
#include <utility>

namespace hippocrypt::federation {

/// Returns nothing if a strategy has moved other values too, as one with momentum does.
std::optional<RoundChange> StartSender::change_to(const StartRound& start) const {
  if (last_.round == 0 || last_.round + 1 != start.round) return std::nullopt;
  const ValueRange changed = values_.at(last_.round).changed;
  if (changed.count == values_.all()) return std::nullopt;
  const std::span before{last_.values}, after{start.values};
  const auto is_same = [](std::span<const float> one, std::span<const float> other) {
    return std::ranges::equal(raw_bytes(one), raw_bytes(other));
  };
  if (!is_same(before.first(changed.first), after.first(changed.first)) ||
      !is_same(before.subspan(changed.end()), after.subspan(changed.end())))
    return std::nullopt;
  return RoundChange{start.round,
                     start.attempt,
                     last_.hash(),
                     changed.first,
                     {std::from_range, after.subspan(changed.first, changed.count)}};
}

std::vector<StartFrame> StartSender::frames_for(const StartRound& start) {
  const std::optional<RoundChange> change = change_to(start);
  std::vector<std::string> to_change, to_whole;
  for (const std::string& name : start.to) {
    const bool has_last = std::exchange(told_[name], start.round) == last_.round;
    (change && has_last ? to_change : to_whole).push_back(name);
  }
  last_ = {start.round, start.attempt, start.values};
  std::vector<StartFrame> frames;
  if (change && !to_change.empty()) frames.push_back({std::move(to_change), encode(*change)});
  if (!to_whole.empty()) frames.push_back({std::move(to_whole), encode(last_)});
  return frames;
}

}  // namespace hippocrypt::federation
