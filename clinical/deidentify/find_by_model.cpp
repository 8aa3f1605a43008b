#include "clinical/deidentify/find_by_model.hpp"

#include "base/word_boundary.hpp"
#include "clinical/deidentify/words.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr double repeated_name_score = 0.98;

/// Returns the words in offsets of the normalised text, without those that are only punctuation.
std::vector<Span> likely_words(const NormalizedText& normalized, std::span<const Span> words,
                               double threshold) {
  const std::string_view text = normalized.text;
  const auto offset = [&source = normalized.source](std::size_t original) {
    return static_cast<std::size_t>(std::ranges::lower_bound(source, original) - source.begin());
  };
  std::vector<Span> likely;
  for (Span word : words) {
    if (word.score < threshold) continue;
    const std::size_t begin = offset(word.begin);
    const auto parts = plain_words(text.substr(begin, offset(word.end) - begin));
    if (parts.empty()) continue;
    word.begin = static_cast<std::size_t>(parts.front().data() - text.data());
    word.end = static_cast<std::size_t>(parts.back().data() - text.data()) + parts.back().size();
    likely.push_back(word);
  }
  return likely;
}

bool continues_identifier(std::string_view text, const Span& last, const Span& word) {
  if (word.begin <= last.end) return true;
  const std::string_view gap = text.substr(last.end, word.begin - last.end);
  if (gap == "-" || gap == "/" || gap == "." || gap == "'") return true;
  if (word.category != last.category) return false;
  const bool is_day = last.category == Category::date && last.size() <= 2;
  return gap == " " || (is_day && (gap == ". " || gap == ", "));
}

/// Returns one span for the words, with the category for which they vote.
Span joined_words(std::span<const Span> words) {
  std::array<double, category_count> votes{};
  Span all = words.front();
  for (const Span& word : words) {
    votes[static_cast<std::size_t>(word.category)] += word.score;
    all.end = std::max(all.end, word.end);
    all.score = std::max(all.score, word.score);
  }
  all.category = static_cast<Category>(std::ranges::max_element(votes) - votes.begin());
  return all;
}

}  // namespace

void find_by_model(Document& document, const NormalizedText& normalized,
                   std::span<const Span> words, double threshold, KnownNames& names) {
  const std::vector<Span> likely = likely_words(normalized, words, threshold);
  for (std::size_t first = 0, end = 1; first < likely.size(); ++end) {
    if (end < likely.size() && continues_identifier(document.text, likely[end - 1], likely[end]))
      continue;
    document.add_exactly(joined_words(std::span{likely}.subspan(first, end - first)));
    first = end;
  }
  for (Span word : likely) {
    const std::string_view rest = document.text.substr(word.begin);
    if (word.category != Category::name || word.score < repeated_name_score) continue;
    if (is_lower(rest.front()) || !begins_with_word_character(rest)) continue;
    // No list tells the name "Blanco" from the word "blanco", so it must keep its capital.
    if (is_upper(rest.front())) word.score = accept_score;
    names.learn(document, {&word, 1});
  }
}

}  // namespace hippocrypt::privacy
