#include "task/notes/annotations.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "task/notes/facts.hpp"

namespace hippocrypt::notes {
namespace {

/// A mention in pieces is marked from its first piece to its last. The marked text therefore begins
/// with a word of the value and ends with one, in whatever order the value has them.
bool has_ends_of(std::string_view value, std::string_view marked) {
  bool has_first = false, has_last = false;
  while (!value.empty()) {
    const std::string_view word = value.substr(0, value.find_first_of(" \t\r\n"));
    value.remove_prefix(std::min(word.size() + 1, value.size()));
    has_first |= !word.empty() && marked.starts_with(word);
    has_last |= !word.empty() && marked.ends_with(word);
  }
  return has_first && has_last;
}

}  // namespace

void Annotations::set_facts(const std::vector<Mention>& stated) {
  has_facts = true;
  facts = distinct_facts(stated);
  wording.clear();
}

bool Annotations::has_valid_mentions(std::string_view document) const {
  if (!has_facts || mentions.empty()) return false;
  std::set<std::pair<std::string_view, std::string_view>> marked, stated;
  for (const Mention& mention : mentions) {
    const TextPlace place = mention.span();
    if (place.begin >= place.end || place.end > document.size()) return false;
    if (!mention.quotes(document) && !has_ends_of(mention.value, text_at(document, place)))
      return false;
    marked.emplace(mention.kind, mention.value);
  }
  for (const Mention& fact : facts) stated.emplace(fact.kind, fact.value);
  return marked == stated;
}

}  // namespace hippocrypt::notes
