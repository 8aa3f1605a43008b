#include "clinical/writers/link_columns.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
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

/// A percent sign stays as it is, unless a decoder would take it for an escape.
std::string escaped_modifier(const std::string& text) {
  const auto is_hex = [&text](std::size_t at) {
    return std::isxdigit(static_cast<unsigned char>(text[at])) != 0;
  };
  std::string escaped;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == ';' || c == '=' || (c == '%' && is_hex(at + 1) && is_hex(at + 2))) {
      escaped += fmt::format("%{:02X}", int{c});
    } else {
      escaped += c == '\n' || c == '\r' || c == '\0' ? ' ' : c;
    }
  }
  return escaped;
}

}  // namespace

void add_link_modifiers(std::span<const MentionColumn> columns, const notes::Mention& mention,
                        const NoteResult& note, std::string& modifiers) {
  constexpr std::string_view cut_mark = ";links_cut=true";
  constexpr std::size_t most_bytes = 2000 - cut_mark.size();
  bool is_cut = false;
  for (const MentionColumn& column : columns) {
    const Cell cell = column.cell(mention, note);
    if (!cell.is_string()) continue;
    const std::string entry = ';' + column.name + '=' + escaped_modifier(cell.get<std::string>());
    const std::size_t room = most_bytes - std::min(most_bytes, modifiers.size());
    // A part of a value, such as the "7" of "75 mg", would be another value.
    const std::size_t kept = entry.size() <= room ? entry.size() : entry.rfind("%3B ", room);
    if (kept != entry.npos) modifiers.append(entry, 0, kept);
    is_cut |= kept != entry.size();
  }
  if (is_cut) modifiers += cut_mark;
}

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
