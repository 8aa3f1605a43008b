#include "notes/note_spans.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "notes/facts.hpp"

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

std::string_view value_of_span(const Span& span, std::string_view prompt) {
  if (!span.value.empty()) return span.value;
  return prompt.substr(span.begin, span.end - span.begin);
}

bool has_valid_spans(const Note& note) {
  if (!note.annotations || note.annotations->spans.empty()) return false;
  const std::string_view prompt = note.prompt;
  const auto facts = parse_facts(note.text);
  if (!facts || !prompt.ends_with(facts_question)) return false;
  std::set<std::pair<std::string_view, std::string_view>> marked, stated;
  for (const Span& span : note.annotations->spans) {
    if (span.begin >= span.end || span.end > prompt.size() - facts_question.size()) return false;
    const std::string_view bytes = prompt.substr(span.begin, span.end - span.begin);
    if (!span.value.empty() && !has_ends_of(span.value, bytes)) return false;
    marked.emplace(span.kind, value_of_span(span, prompt));
  }
  for (const Fact& fact : *facts) stated.emplace(fact.kind, fact.value);
  return marked == stated;
}

void drop_spans(Note& note) {
  if (!note.annotations || note.annotations->spans.empty()) return;
  Annotations kept{.labels = note.annotations->labels};
  note.annotations =
      kept.labels.empty() ? nullptr : std::make_shared<const Annotations>(std::move(kept));
}

}  // namespace hippocrypt::notes
