#include "clinical/extraction/fact_mistakes.hpp"

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "task/config/assertions.hpp"

namespace hippocrypt::task {
namespace {

/// Holds all mentions of one kind and value that the other side lacks.
struct UnmatchedFact {
  const notes::Mention* first;
  std::string value_key;
  std::vector<notes::TextPlace> places = {};
  bool is_paired = false;
};

std::vector<UnmatchedFact> unmatched_facts(std::string_view document,
                                           const std::vector<notes::Mention>& these,
                                           const std::vector<notes::Mention>& others) {
  std::map<std::pair<std::string, std::string>, std::optional<std::size_t>> numbers;
  for (const notes::Mention& one : others) numbers[{one.kind, notes::same_value_key(one.value)}];
  std::vector<UnmatchedFact> facts;
  for (const notes::Mention& one : these) {
    const std::string key = notes::same_value_key(one.value);
    const auto [entry, is_new] = numbers.try_emplace({one.kind, key}, facts.size());
    if (is_new) facts.push_back({&one, key});
    const std::optional<std::size_t> number = entry->second;
    if (!number) continue;
    const auto place = one.place ? one.place : notes::find_value(document, one.value);
    if (place) facts[*number].places.push_back(*place);
  }
  return facts;
}

/// Returns the first place of `known` that a mention of `found` overlaps.
std::optional<notes::TextPlace> common_place(const UnmatchedFact& known,
                                             const UnmatchedFact& found) {
  for (const notes::TextPlace& one : known.places) {
    for (const notes::TextPlace& other : found.places) {
      if (one.begin < other.end && other.begin < one.end) return one;
    }
  }
  return std::nullopt;
}

Mistake mistake_about(const UnmatchedFact& fact, const char* error) {
  return {.error = error,
          .kind = fact.first->kind,
          .value = fact.first->value,
          .place = fact.places.empty() ? notes::TextPlace{} : fact.places.front()};
}

/// Pairs facts that have the same value, or else those that have the same kind.
void pair_facts(std::vector<UnmatchedFact>& known, std::vector<UnmatchedFact>& found, bool by_value,
                std::vector<Mistake>& mistakes) {
  for (UnmatchedFact& one : known) {
    for (UnmatchedFact& other : found) {
      if (one.is_paired || other.is_paired) continue;
      const bool has_same_kind = bare_kind(one.first->kind) == bare_kind(other.first->kind);
      if (by_value ? one.value_key != other.value_key : !has_same_kind) continue;
      const auto place = common_place(one, other);
      if (!place) continue;
      const char* error = has_same_kind ? "wrong assertion" : "wrong kind";
      Mistake& pair =
          mistakes.emplace_back(mistake_about(one, by_value ? error : "wrong boundary"));
      pair.expected = by_value ? one.first->kind : one.first->value;
      pair.predicted = by_value ? other.first->kind : other.first->value;
      pair.place = *place;
      one.is_paired = other.is_paired = true;
    }
  }
}

}  // namespace

std::vector<Mistake> fact_mistakes(std::string_view document,
                                   const std::vector<notes::Mention>& known,
                                   const std::vector<notes::Mention>& found) {
  auto missed = unmatched_facts(document, known, found);
  auto spurious = unmatched_facts(document, found, known);
  std::vector<Mistake> mistakes;
  pair_facts(missed, spurious, true, mistakes);
  pair_facts(missed, spurious, false, mistakes);
  for (const UnmatchedFact& fact : missed) {
    if (!fact.is_paired) mistakes.push_back(mistake_about(fact, "missed"));
  }
  for (const UnmatchedFact& fact : spurious) {
    if (!fact.is_paired) mistakes.push_back(mistake_about(fact, "spurious"));
  }
  return mistakes;
}

}  // namespace hippocrypt::task
