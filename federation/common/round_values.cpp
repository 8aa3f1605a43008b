#include "federation/common/round_values.hpp"

#include <algorithm>
#include <span>

#include "hippocrypt/check.hpp"

namespace hippocrypt::federation {

RoundValues::OfPhase RoundValues::at(std::uint64_t round) const {
  if (phases_.empty()) return {};
  return *std::ranges::lower_bound(phases_.begin(), std::prev(phases_.end()), round, {},
                                   &OfPhase::last_round);
}

void RoundValues::narrow(std::uint64_t round, std::vector<float>& update) const {
  HIPPOCRYPT_CHECK(update.size() == all_);
  const ValueRange kept = at(round).update;
  if (kept.count == all_) return;
  const std::span whole{update};
  const auto is_zero = [](float value) { return value == 0; };
  HIPPOCRYPT_CHECK(std::ranges::all_of(whole.first(kept.first), is_zero) &&
                       std::ranges::all_of(whole.subspan(kept.end()), is_zero),
                   "a step has changed values that its part does not name");
  update = std::vector<float>(std::from_range, whole.subspan(kept.first, kept.count));
}

void RoundValues::widen(std::uint64_t round, std::vector<float>& update) const {
  const ValueRange sent = at(round).update;
  HIPPOCRYPT_CHECK(update.size() >= sent.count);
  update.insert(update.begin() + static_cast<std::ptrdiff_t>(sent.count), all_ - sent.end(), 0.0F);
  update.insert(update.begin(), sent.first, 0.0F);
}

}  // namespace hippocrypt::federation
