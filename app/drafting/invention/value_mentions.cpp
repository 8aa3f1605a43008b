#include "app/drafting/invention/value_mentions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "base/text.hpp"
#include "task/names/phrase_matcher.hpp"

namespace hippocrypt::app {
namespace {

using NamePhrase = std::vector<std::string>;

constexpr std::size_t shortest_word_part = 3;

/// Keeps the spelling of the words, which the matcher of phrases does not need.
std::vector<NamePhrase> phrases_in_name(std::string_view name) {
  std::vector<NamePhrase> phrases(1);
  for (std::string& word : spaced_words(task::with_or_between_phrases(lower(name)))) {
    if (word == "or" || word == "and") {
      phrases.emplace_back();
    } else {
      phrases.back().push_back(std::move(word));
    }
  }
  std::erase(phrases, NamePhrase{});
  if (phrases.empty()) phrases.push_back({lower(name)});
  return phrases;
}

/// Knows only the regular plurals of English.
std::string in_singular(std::string word) {
  static const RE2 with_y{"([a-z]{2})ies$"}, with_e{"(ss|sh|ch|x)es$"}, usual{"([a-z]{2}[^isu])s$"};
  if (!RE2::Replace(&word, with_y, "\\1y") && !RE2::Replace(&word, with_e, "\\1"))
    RE2::Replace(&word, usual, "\\1");
  return word;
}

/// Keeps two neighbouring words of a long phrase, one of two, or the beginning of a long word.
void shorten(NamePhrase& words, SeededSequence& random) {
  if (words.size() > 1) {
    const std::size_t kept = std::min<std::size_t>(2, words.size() - 1);
    const std::size_t first = random.below(words.size() - kept + 1);
    words = std::span{words}.subspan(first, kept) | std::ranges::to<NamePhrase>();
  } else if (std::string& word = words.front();
             word.size() > 2 * shortest_word_part && std::ranges::all_of(word, is_lower)) {
    word.resize(shortest_word_part + random.below(shortest_word_part + 1));
  }
}

}  // namespace

ValueMentions::ValueMentions(const task::AnswerField& field) {
  std::map<std::string, std::set<std::string_view>> names_of_word;
  for (const task::AnswerValue& value : field.values) {
    phrases_[value.name] = phrases_in_name(value.name);
    for (const std::string& word : phrases_[value.name] | std::views::join)
      names_of_word[word].insert(value.name);
  }
  const auto tells_nothing = [&](const Phrase& phrase) {
    return std::ranges::all_of(phrase, [&](const std::string& word) {
      return task::is_common_word(names_of_word[word].size(), field.values.size());
    });
  };
  for (std::vector<Phrase>& phrases : phrases_ | std::views::values) {
    if (!std::ranges::all_of(phrases, tells_nothing)) std::erase_if(phrases, tells_nothing);
  }
}

std::string ValueMentions::draw(std::string_view name, SeededSequence& random) const {
  constexpr double whole_share = 0.15, first_share = 0.5, singular_share = 0.8, short_share = 0.12;
  const std::vector<Phrase>& phrases = phrases_.at(name);
  const double choice = random.uniform();
  Phrase words = phrases[choice < first_share ? 0 : random.below(phrases.size())];
  if (choice < whole_share) words = phrases | std::views::join | std::ranges::to<Phrase>();
  if (random.uniform() < short_share) shorten(words, random);
  if (random.uniform() < singular_share) words.back() = in_singular(words.back());
  return fmt::format("{}", fmt::join(words, " "));
}

bool ValueMentions::is_word_of(std::string_view name, std::string_view word) const {
  const std::string bare = in_singular(lower(word));
  const auto is_alike = [&bare](const std::string& listed) {
    const std::string own = in_singular(listed);
    if (std::min(own.size(), bare.size()) < shortest_word_part) return own == bare;
    return own.starts_with(bare) || bare.ends_with(own);
  };
  return std::ranges::any_of(phrases_.at(name) | std::views::join, is_alike);
}

std::vector<std::string> spaced_words(std::string_view text) {
  std::vector<std::string> words;
  for (text = after_spaces(text); !text.empty(); text = after_spaces(text)) {
    const auto end = std::ranges::find_if(text, is_space);
    text.remove_prefix(words.emplace_back(text.begin(), end).size());
  }
  return words;
}

}  // namespace hippocrypt::app
