#include "clinical/annotations/mark_links.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/link_name.hpp"
#include "base/utf8.hpp"
#include "task/notes/note_line.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding unreadable_relations{"unreadable_relations",
                                       "relations left out, as they do not join two marked "
                                       "mentions (`hippocrypt notes check` names them)",
                                       true};
constexpr Finding unchosen_relations{
    "unchosen_relations",
    "relations left out, as their mentions were not chosen or have the same place"};

/// Returns the ID of a link's end, or "@START-END", or nothing.
std::string end_of_link(std::span<const JsonField> parts, std::string_view names) {
  const JsonField* end = first_field(parts, names);
  if (end == nullptr) return {};
  if (!end->is_nested()) return end->value;
  const std::vector<JsonField> span = entries_of(*end);
  return fmt::format("@{}-{}", value_named(span, "start"), value_named(span, "end"));
}

void leave_out_link(const MarkLink& link, const Finding& why, NoteFileReport& report) {
  constexpr std::size_t most_remarks = 60;
  report.count(why);
  if (report.named_remarks.size() >= most_remarks) return;
  std::string remark = fmt::format("some relations called '{}' are left out", shown(link.name));
  if (std::ranges::count(report.named_remarks, remark) == 0)
    report.named_remarks.push_back(std::move(remark));
}

}  // namespace

bool read_mark_links(const JsonField& list, Marks& marks) {
  const std::size_t before = marks.links.size();
  bool has_links = list.name == "relations";  // "links" may also list web addresses.
  for (const JsonField& entry : entries_of(list)) {
    const std::vector<JsonField> parts = entries_of(entry);
    const JsonField* name = first_field(parts, "name type label relation");
    marks.links.push_back({name == nullptr ? "" : name->value,
                           end_of_link(parts, "fromid from headspan"),
                           end_of_link(parts, "toid to childspan")});
    has_links |= !marks.links.back().from.empty() && !marks.links.back().to.empty();
  }
  if (!has_links) marks.links.resize(before);
  return has_links;
}

void identify_link_ends(Marks& marks) {
  if (marks.links.empty()) return;
  std::map<std::string, std::string> ids;
  for (Mark& mark : marks.mentions) {
    const auto offsets = fmt::format("@{}-{}", mark.pieces.front().begin, mark.pieces.back().end);
    if (mark.id.empty()) mark.id = offsets;
    ids.emplace(offsets, mark.id);
  }
  for (MarkLink& link : marks.links) {
    for (std::string* end : {&link.from, &link.to}) {
      if (const auto id = ids.find(*end); id != ids.end()) *end = id->second;
    }
  }
}

void link_mentions(const Marks& marks, const std::map<std::string, TextPlace>& places,
                   std::span<Mention> mentions, NoteFileReport& report) {
  std::set<std::string_view> ids;
  for (const Mark& mark : marks.mentions) {
    if (!mark.id.empty()) ids.insert(mark.id);
  }
  using Key = std::pair<std::size_t, std::size_t>;
  std::map<Key, std::set<std::pair<std::string, Key>>> linked;  // It has both ends of each link.
  for (const MarkLink& link : marks.links) {
    const auto from = places.find(link.from), to = places.find(link.to);
    const bool is_read =
        ids.contains(link.from) && ids.contains(link.to) && link.name.size() <= max_name_bytes;
    if (!is_read || from == places.end() || to == places.end() || from->second == to->second) {
      leave_out_link(link, is_read ? unchosen_relations : unreadable_relations, report);
      continue;
    }
    const Key own{from->second.begin, from->second.end}, other{to->second.begin, to->second.end};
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
