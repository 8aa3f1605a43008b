#include "clinical/registry/case_calendar.hpp"

#include <algorithm>
#include <cstdlib>
#include <vector>

namespace hippocrypt::notes {
namespace {

/// Says how many days may lie between a note and a case.
struct CaseDistance {
  int least = 0, most = 0;
  std::uint32_t group = no_number;
};

}  // namespace

void CaseCalendar::add(DaySpan days, const std::string& id, std::uint32_t group) {
  if (days.first == days.last) {
    whole_[{days.first, id}] = group;
  } else if (const auto known = partial_.find(days);
             known == partial_.end() || (known->second != group && partial_.count(days) == 1)) {
    partial_.emplace(days, group);
  }
}

CaseCalendar::WholeDates::const_iterator CaseCalendar::nearest_whole(int day, Window window,
                                                                     Match& match) const {
  const auto begin = whole_.lower_bound({day - window.after, ""});
  const auto end = whole_.lower_bound({day + window.before + 1, ""});
  if (begin == end) return whole_.end();
  auto best = whole_.lower_bound({day, ""});
  if (best != begin) {
    const int earlier = std::prev(best)->first.first;
    if (best == end || day - earlier <= best->first.first - day)
      best = whole_.lower_bound({earlier, ""});
  }
  match.is_contested = begin->second != best->second || std::prev(end)->second != best->second;
  return best;
}

CaseCalendar::Match CaseCalendar::find_day(int day, Window window) const {
  constexpr int longest_year = 366;
  Match match;
  std::vector<CaseDistance> near;
  if (const auto whole = nearest_whole(day, window, match); whole != whole_.end()) {
    const int distance = std::abs(whole->first.first - day);
    near.push_back({distance, distance, whole->second});
  }
  for (auto at = partial_.lower_bound({day - window.after - longest_year, 0});
       at != partial_.end() && at->first.first <= day + window.before; ++at) {
    const auto [first, last] = at->first;
    if (last < day - window.after) continue;
    near.push_back(
        {std::max({first - day, day - last, 0}), std::max(day - first, last - day), at->second});
  }
  if (near.empty()) return match;
  const CaseDistance best = std::ranges::min(near, {}, &CaseDistance::most);
  for (const CaseDistance& other : near) {
    if (other.group == best.group) continue;
    if (other.least <= best.most) return {.is_undecided = true};
    match.is_contested = true;
  }
  match.group = best.group;
  return match;
}

CaseCalendar::Match CaseCalendar::find(DaySpan days, Window window) const {
  Match found;
  for (int day = days.first; day <= days.last; ++day) {
    const Match own = find_day(day, window);
    if (own.is_undecided) return own;
    if (own.group == no_number) continue;
    if (found.group != no_number && found.group != own.group) return {.is_undecided = true};
    found = {own.group, found.is_contested || own.is_contested};
  }
  return found;
}

}  // namespace hippocrypt::notes
