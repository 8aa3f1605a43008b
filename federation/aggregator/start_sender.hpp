#pragma once
// Chooses how each hospital is told of a round. One that has the start of the round before gets
// only the values that have changed, and every other gets all.

#include <map>

#include "federation/aggregator/effects.hpp"
#include "federation/common/round_values.hpp"

namespace hippocrypt::federation {

struct StartFrame {
  std::vector<std::string> to;
  Bytes frame;  ///< a RoundStart or a RoundChange
};

class StartSender {
 public:
  explicit StartSender(RoundValues values = {}) : values_{std::move(values)} {}

  /// Returns at most two frames, and takes it that they are sent.
  std::vector<StartFrame> frames_for(const StartRound& start);
  /// The hospital has joined anew, so it may have missed a frame, or lost what it had.
  void forget(const std::string& hospital) { told_.erase(hospital); }

 private:
  std::optional<RoundChange> change_to(const StartRound& start) const;

  RoundValues values_;
  RoundStart last_;
  std::map<std::string, std::uint32_t> told_;  ///< the newest round of each hospital
};

}  // namespace hippocrypt::federation
