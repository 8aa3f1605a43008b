#include "notes/reading/brat.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <string>

#include "base/text.hpp"

namespace hippocrypt::notes {
namespace {

struct MarkedText {
  std::size_t begin = 0;
  std::string label;
  std::string text;
};

/// "Drug 10 17\taspirin"; the places of a text in several pieces are divided by ';'.
std::optional<MarkedText> read_marked_text(std::string_view rest) {
  std::string_view place = cut_at(rest, '\t');
  MarkedText marked{.label = lower(cut_at(place, ' ')), .text = std::string{rest}};
  const auto number = std::from_chars(place.data(), place.data() + place.size(), marked.begin);
  if (marked.label.empty() || number.ec != std::errc{} || rest.empty()) return {};
  return marked;
}

/// What the kind of a text with this attribute begins with: "Negation T3", "Status T3 past".
std::string_view prefix_of(std::string_view name, std::string_view value) {
  const std::string meaning = lower(value.empty() ? name : value);
  for (const std::string_view word : {"neg", "negated", "negation", "negative", "absent"}) {
    if (meaning == word) return "absent_";
  }
  for (const std::string_view word : {"past", "history", "historical", "previous"}) {
    if (meaning == word) return "past_";
  }
  return "";
}

}  // namespace

Result<std::vector<Fact>> read_brat_facts(std::string_view annotations) {
  std::map<std::string, MarkedText, std::less<>> texts;         // by id: "T3"
  std::map<std::string, std::string_view, std::less<>> prefix;  // of texts with attributes
  for (std::size_t number = 1; !annotations.empty(); ++number) {
    std::string_view line = cut_at(annotations, '\n');
    while (line.ends_with('\r') || line.ends_with(' ')) line.remove_suffix(1);
    const std::string_view id = cut_at(line, '\t');
    if (id.starts_with('T')) {
      auto marked = read_marked_text(line);
      if (!marked) {
        return Error{Errc::malformed,
                     fmt::format("line {} must look like 'T1<tab>Drug 10 17<tab>aspirin'", number)};
      }
      texts.emplace(id, std::move(*marked));
    } else if (id.starts_with('A') || id.starts_with('M')) {
      const std::string_view name = cut_at(line, ' ');
      const std::string_view of = cut_at(line, ' ');
      const std::string_view found = prefix_of(name, line);
      if (!found.empty()) prefix[std::string{of}] = found;
    }
  }
  std::vector<std::pair<std::size_t, Fact>> placed;
  for (auto& [id, marked] : texts) {
    const auto found = prefix.find(id);
    const std::string before{found == prefix.end() ? std::string_view{} : found->second};
    placed.push_back({marked.begin, {before + marked.label, std::move(marked.text)}});
  }
  std::stable_sort(placed.begin(), placed.end(),
                   [](const auto& a, const auto& b) { return a.first < b.first; });
  std::vector<Fact> facts;
  facts.reserve(placed.size());
  for (auto& [begin, fact] : placed) facts.push_back(std::move(fact));
  return facts;
}

}  // namespace hippocrypt::notes
