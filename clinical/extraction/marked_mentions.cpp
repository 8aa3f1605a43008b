#include "clinical/extraction/marked_mentions.hpp"

#include <algorithm>
#include <set>

#include "base/text.hpp"

namespace hippocrypt::task {

std::vector<notes::Mention> mentions_of(const NoteFacts& known, std::string_view document,
                                        std::map<std::string, std::size_t>& unquoted) {
  if (!known.spans.empty()) return known.spans;
  const notes::ValueFinder finder{document};
  std::vector<notes::Mention> spans;
  std::set<std::pair<std::string_view, std::string_view>> seen;
  for (const notes::Mention& fact : known.facts) {
    if (!seen.emplace(fact.kind, fact.value).second) continue;
    std::vector<notes::TextPlace> places = finder.places_of(fact.value);
    // An abbreviation such as "AS" must not mark the word "as".
    const auto differs = [&](notes::TextPlace at) { return text_at(document, at) != fact.value; };
    if (std::ranges::none_of(fact.value, is_lower) && !std::ranges::all_of(places, differs))
      std::erase_if(places, differs);
    if (places.empty()) ++unquoted[fact.kind];
    for (const notes::TextPlace place : places)
      spans.push_back({fact.kind, std::string{text_at(document, place)}, place});
  }
  return spans;
}

std::vector<notes::Mention> marked_mentions(const notes::Note& note, const TaskConfig& task) {
  const TaskConfig all{.type = task.type, .prompt_template = task.prompt_template};
  std::map<std::string, std::size_t> unquoted;
  return mentions_of(facts_of(note, all).value_or(NoteFacts{}), document_of(note, all), unquoted);
}

}  // namespace hippocrypt::task
