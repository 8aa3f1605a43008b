#include "task/config/links.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/link_name.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/config/assertions.hpp"

namespace hippocrypt::task {
namespace {

std::vector<std::string> linked_kinds(std::string_view list) {
  std::vector<std::string> kinds;
  while (!list.empty()) kinds.emplace_back(without_outer_spaces(cut_at(list, ',')));
  return kinds;
}

}  // namespace

bool LinkType::leads_from(std::string_view kind) const {
  return std::ranges::count(from, bare_kind(kind)) > 0;
}

bool LinkType::leads_to(std::string_view kind) const {
  return std::ranges::count(to, bare_kind(kind)) > 0;
}

std::optional<LinkType> parse_link(std::string_view text) {
  const std::string_view name = text.find('=') == text.npos ? "" : cut_at(text, '=');
  LinkType link{link_name(name), linked_kinds(cut_at(text, ':')), linked_kinds(text)};
  if (link.from.empty() || link.to.empty()) return {};
  if (link.name.empty()) link.name = link_name(link.from.front());
  return is_task_value(link.name) ? std::optional{std::move(link)} : std::nullopt;
}

std::vector<LinkType> link_types(std::span<const std::string> links) {
  std::vector<LinkType> types;
  for (const std::string& text : links) {
    if (auto link = parse_link(text)) types.push_back(std::move(*link));
  }
  return types;
}

std::string link_fault(std::span<const std::string> links, std::span<const std::string> kinds) {
  if (links.size() > most_links) return fmt::format("list at most {} links", most_links);
  std::set<std::string> names;
  for (const std::string& text : links) {
    const std::optional<LinkType> link = parse_link(text);
    if (!link) {
      return fmt::format(
          "'{}' is no link; write FROM:TO or NAME=FROM:TO with kinds, as in dose:drug",
          shown(text));
    }
    if (!names.insert(link->name).second)
      return fmt::format("two links are called '{}'; name each, as in NAME=FROM:TO", link->name);
    for (const auto* side : {&link->from, &link->to}) {
      for (const std::string& kind : *side) {
        if (std::ranges::count(kinds, kind, bare_kind) > 0) continue;
        return fmt::format("the link '{}' has the unknown kind '{}'; choose among {}", link->name,
                           shown(kind), shown(fmt::to_string(fmt::join(kinds, ", ")), 400));
      }
    }
  }
  return {};
}

}  // namespace hippocrypt::task
