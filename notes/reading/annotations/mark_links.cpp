#include "notes/reading/annotations/mark_links.hpp"

#include <algorithm>

#include "base/link_name.hpp"
#include "notes/note_line.hpp"

namespace hippocrypt::notes {

bool read_mark_links(const JsonField& list, Marks& marks) {
  const std::size_t before = marks.links.size();
  for (const JsonField& entry : entries_of(list)) {
    const std::vector<JsonField> parts = entries_of(entry);
    const JsonField *from = first_field(parts, "fromid from"), *to = first_field(parts, "toid to");
    const JsonField* name = first_field(parts, "name type label relation");
    if (from != nullptr && to != nullptr)
      marks.links.push_back({name == nullptr ? "" : name->value, from->value, to->value});
  }
  return marks.links.size() > before;
}

void link_mentions(std::span<const MarkLink> links, const std::map<std::string, TextPlace>& places,
                   std::span<Mention> mentions) {
  using Key = std::pair<std::size_t, std::size_t>;
  std::map<Key, std::set<std::pair<std::string, Key>>> linked;  // It has both ends of each link.
  for (const MarkLink& link : links) {
    const auto from = places.find(link.from), to = places.find(link.to);
    if (link.from.empty() || link.to.empty() || from == places.end() || to == places.end())
      continue;
    const Key own{from->second.begin, from->second.end}, other{to->second.begin, to->second.end};
    if (own == other || link.name.size() > max_name_bytes) continue;
    linked[own].emplace(is_blank(link.name) ? "link" : link_name(link.name), other);
    linked.try_emplace(other);
  }
  for (Mention& mention : mentions) {
    const auto own = linked.find({mention.span().begin, mention.span().end});
    if (own == linked.end()) continue;
    mention.anchor = mention.span();
    for (const auto& [name, other] : std::exchange(own->second, {}))
      mention.links.push_back({name, {other.first, other.second}});
  }
}

}  // namespace hippocrypt::notes
