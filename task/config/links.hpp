// The links that a task lists, each as "NAME=FROM:TO". FROM and TO are kinds, separated by commas.
// A mention of FROM belongs to one of TO, as a dose does to its drug.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace hippocrypt::task {

inline constexpr std::size_t most_links = 16;
/// A head with links has at most so many kinds.
inline constexpr std::size_t most_linked_kinds = 64;

struct LinkType {
  std::string name;
  std::vector<std::string> from, to;

  // These take a kind with any prefixes.
  bool leads_from(std::string_view kind) const;
  bool leads_to(std::string_view kind) const;
};

/// Without a name, the link is called as its first kind is. Returns nothing for any other text.
std::optional<LinkType> parse_link(std::string_view text);

/// Passes over what is no link.
std::vector<LinkType> link_types(std::span<const std::string> links);

/// Returns what is wrong with links between these kinds, with the remedy, or nothing.
std::string link_fault(std::span<const std::string> links, std::span<const std::string> kinds);

}  // namespace hippocrypt::task
