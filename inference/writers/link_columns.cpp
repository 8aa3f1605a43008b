#include "inference/writers/link_columns.hpp"

#include <fmt/ranges.h>

#include <map>
#include <set>

#include "task/config/links.hpp"

namespace hippocrypt::app {
namespace {

const char* source_of(const notes::Link& link) { return link.is_rule ? "rule" : "learned"; }

/// Joins the values at the other ends of the incoming links with a name, or of all outgoing ones.
Cell linked_values(const notes::Mention& mention, std::string_view name) {
  std::vector<std::string_view> values;
  for (const notes::Link& link : mention.links) {
    if (link.is_incoming ? link.name == name : name.empty()) values.push_back(link.value);
  }
  return values.empty() ? Cell{} : Cell(fmt::to_string(fmt::join(values, "; ")));
}

Cell link_source_cell(const notes::Mention& mention, const NoteResult& /*result*/) {
  std::set<std::string_view> sources;
  for (const notes::Link& link : mention.links) sources.insert(source_of(link));
  return sources.empty() ? Cell{} : Cell(fmt::to_string(fmt::join(sources, "+")));
}

Cell links_cell(const notes::Mention& mention, const NoteResult& /*result*/) {
  Cell all = Cell::array();
  for (const notes::Link& link : mention.links) {
    all.push_back({{"name", link.name},
                   {"role", link.is_incoming ? "from" : "to"},
                   {"kind", link.kind},
                   {"value", link.value},
                   {"begin", link.characters.begin},
                   {"end", link.characters.end},
                   {"confidence", link.is_rule ? Cell{} : Cell(as_in_table(link.confidence))},
                   {"source", source_of(link)}});
  }
  return all;
}

}  // namespace

std::vector<MentionColumn> link_columns(const task::TaskConfig& task) {
  if (task.links.empty()) return {};
  std::vector<MentionColumn> columns;
  const auto add_values = [&columns](std::string column, const std::string& name) {
    columns.push_back({std::move(column), R"({"type": "string", "nullable": true,
                           "description": "The values at the other ends, separated by '; '."})",
                       [name](const notes::Mention& mention, const NoteResult&) {
                         return linked_values(mention, name);
                       }});
  };
  for (const task::LinkType& type : task::link_types(task.links))
    add_values("link_" + type.name, type.name);
  add_values("linked_to", "");
  columns.push_back({"linked_by", R"({"type": "string", "nullable": true,
      "description": "Whether the links were learned, came from the rule, or learned+rule."})",
                     link_source_cell});
  columns.push_back({"links", R"({"type": "array", "items": {"type": "object"}, "description":
      "Each has the link's name, confidence and source, and describes the other mention."})",
                     links_cell});
  return columns;
}

std::vector<NumberedLink> numbered_links(std::span<const notes::Mention> mentions) {
  std::map<std::tuple<std::size_t, std::size_t, std::string_view>, std::size_t> numbers;
  for (std::size_t m = 0; m < mentions.size(); ++m)
    numbers[{mentions[m].characters.begin, mentions[m].characters.end, mentions[m].kind}] = m;
  std::vector<NumberedLink> links;
  for (std::size_t m = 0; m < mentions.size(); ++m) {
    for (const notes::Link& link : mentions[m].links) {
      const auto other = numbers.find({link.characters.begin, link.characters.end, link.kind});
      if (!link.is_incoming && other != numbers.end())
        links.push_back({link.name, m, other->second});
    }
  }
  return links;
}

}  // namespace hippocrypt::app
