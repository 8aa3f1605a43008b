// The part of TaskSurvey that counts the links between mentions.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "task/config/assertions.hpp"
#include "task/config/links.hpp"
#include "task/survey.hpp"

namespace hippocrypt::task {

void TaskSurvey::add_links(std::span<const notes::Mention> mentions, const ValueTally& once) {
  std::map<std::pair<std::size_t, std::size_t>, std::string> kinds;  // by their anchors
  for (const notes::Mention& one : mentions) {
    ++mention_counts_[std::string{bare_kind(one.kind)}];
    kinds[{one.anchor.begin, one.anchor.end}] = bare_kind(one.kind);
  }
  for (const notes::Mention& one : mentions) {
    for (const notes::Link& link : one.links) {
      const auto other = kinds.find({link.other.begin, link.other.end});
      if (other == kinds.end() ||
          (links_.size() == most_task_values && !links_.contains(link.name)))
        continue;
      links_[link.name][{std::string{bare_kind(one.kind)}, other->second}].add(once);
    }
  }
}

std::string TaskSurvey::link_summary(const TaskConfig& task) const {
  if (!task.links.empty())
    return fmt::format("links: {}; they become public too.\n", fmt::join(task.links, ", "));
  const auto is_listed = [&task](const std::string& kind) {
    const bool fits_flag = kind.find_first_of("',:") == kind.npos;
    return fits_flag && std::ranges::count(task.kinds, kind, bare_kind) > 0;
  };
  std::string text;
  for (const auto& [name, pairs] : links_) {
    std::array<std::set<std::string>, 2> sides;
    for (const auto& [kinds, tally] : pairs) {
      if (tally.is_rare() || !is_listed(kinds.first) || !is_listed(kinds.second)) continue;
      sides[0].insert(kinds.first);
      sides[1].insert(kinds.second);
    }
    if (sides[0].empty()) continue;
    // The rarer mentions are those that nearly always belong to another.
    std::array<std::size_t, 2> counts{};
    for (std::size_t side = 0; side < sides.size(); ++side) {
      for (const std::string& kind : sides.at(side)) counts.at(side) += mention_counts_.at(kind);
    }
    if (counts[1] < counts[0]) std::swap(sides[0], sides[1]);
    text += fmt::format("  --link '{}={}:{}'\n", name, fmt::join(sides[0], ","),
                        fmt::join(sides[1], ","));
  }
  return text.empty() ? text : "The notes also have links, which an encoder learns with:\n" + text;
}

}  // namespace hippocrypt::task
