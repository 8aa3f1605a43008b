#include "clinical/extraction/mentions.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "task/generation/answer_text.hpp"
#include "task/notes/windows.hpp"

namespace hippocrypt::task {
namespace {

/// Returns the sentences that `place` touches, with the white space behind them.
model::ByteRange sentences_around(std::span<const notes::TextPlace> sentences, std::size_t size,
                                  model::ByteRange place) {
  model::ByteRange around{0, size};
  for (const notes::TextPlace sentence : sentences) {
    if (sentence.begin <= place.begin) around.begin = sentence.begin;
    if (sentence.begin >= place.end) around.end = std::min(around.end, sentence.begin);
  }
  return around;
}

/// Returns the clause of `place` within `sentence`, with the white space behind it.
model::ByteRange clause_around(std::string_view window, model::ByteRange sentence,
                               model::ByteRange place) {
  const auto begins_clause = [window](std::size_t at) {
    return at >= 2 && is_space(window[at - 1]) && (window[at - 2] == ',' || window[at - 2] == ';');
  };
  while (place.begin > sentence.begin && !begins_clause(place.begin)) --place.begin;
  while (place.end < sentence.end && !begins_clause(place.end)) ++place.end;
  return place;
}

bool ranges_overlap(model::ByteRange a, model::ByteRange b) {
  return a.begin < b.end && b.begin < a.end;
}

/// Returns, by byte, what must go so that `own` is the only one of `places` in the window: the
/// sentence of each other place, or its clause, or its words, whichever first spares `own`.
std::vector<bool> bytes_to_remove(std::string_view window, std::span<const model::ByteRange> places,
                                  model::ByteRange own) {
  const std::vector<notes::TextPlace> sentences = notes::find_sentences(window);
  std::vector<bool> is_removed(window.size());
  for (const model::ByteRange other : places) {
    model::ByteRange gone = sentences_around(sentences, window.size(), other);
    if (ranges_overlap(gone, own)) gone = clause_around(window, gone, other);
    if (ranges_overlap(gone, own)) gone = other;
    if (ranges_overlap(gone, own)) continue;
    for (std::size_t at = gone.begin; at < gone.end; ++at) is_removed[at] = true;
  }
  return is_removed;
}

}  // namespace

void drop_nested_places(std::vector<model::Quote>& quotes) {
  const std::vector<model::Quote> all = quotes;
  for (model::Quote& quote : quotes) {
    const auto is_nested = [&](model::ByteRange place) {
      const auto holds_it = [place](model::ByteRange outer) {
        return outer.begin <= place.begin && place.end <= outer.end &&
               outer.end - outer.begin > place.end - place.begin;
      };
      return std::ranges::any_of(all, [&](const model::Quote& other) {
        return other.kind == quote.kind && std::ranges::any_of(other.places, holds_it);
      });
    };
    if (!std::ranges::all_of(quote.places, is_nested)) std::erase_if(quote.places, is_nested);
  }
}

std::vector<MentionTest> mention_tests(std::string_view window,
                                       std::span<const model::Quote> quotes, std::size_t index,
                                       std::span<const std::string> kinds, AnswerFormat format) {
  const auto fact_at = [&](const model::Quote& quote, model::ByteRange place) {
    const std::string_view value = window.substr(place.begin, place.end - place.begin);
    return notes::Mention{kinds[quote.kind], model::with_single_spaces(value)};
  };
  const model::Quote& tested = quotes[index];
  std::vector<MentionTest> tests;
  for (const model::ByteRange own : tested.places) {
    const std::vector<bool> is_removed = bytes_to_remove(window, tested.places, own);
    std::string text;
    for (std::size_t at = 0; at < window.size(); ++at) {
      if (!is_removed[at]) text += window[at];
    }
    // Answers list the values of a kind in the order of their first mentions.
    std::multimap<std::size_t, notes::Mention> earlier;
    for (const model::Quote& quote : quotes) {
      const auto place = std::ranges::find_if(quote.places, [&](model::ByteRange one) {
        return !is_removed[one.begin] && !is_removed[one.end - 1];
      });
      if (&quote == &tested || place == quote.places.end()) continue;
      if (std::pair{quote.kind, place->begin} < std::pair{tested.kind, own.begin}) {
        earlier.emplace(place->begin, fact_at(quote, *place));
      }
    }
    std::vector<notes::Mention> facts;
    for (auto& [begin, fact] : earlier) facts.push_back(std::move(fact));
    facts.push_back(fact_at(tested, own));
    tests.push_back({std::string{without_outer_spaces(text)}, print_answer(facts, format)});
  }
  return tests;
}

}  // namespace hippocrypt::task
