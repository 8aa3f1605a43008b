#include "app/drafting/invention/pattern_pairs.hpp"

#include <algorithm>
#include <optional>
#include <ranges>

#include "app/drafting/invention/value_mentions.hpp"
#include "base/placeholders.hpp"
#include "task/code_list.hpp"

namespace hippocrypt::app {
namespace {

/// A few sentences would teach the places of the values, so each pair loses and gains some words.
constexpr double dropped_word_share = 0.1, added_word_share = 0.08;

/// Is a word, a sign that follows one, or a placeholder.
struct SentencePiece {
  std::string text = {};
  std::optional<std::size_t> field = {};
  bool is_open = false;  ///< It is a placeholder for something else than a field.
};
using PatternSentence = std::vector<SentencePiece>;

std::optional<std::size_t> field_named(const std::string& name, const task::AnswerForm& form) {
  for (std::size_t i = 0; i < form.fields().size(); ++i) {
    if (task::may_list_field({form.fields()[i].name}, name)) return i;
  }
  return std::nullopt;
}

constexpr std::string_view closing_signs = ".,;:!?";

bool is_closing_sign(std::string_view text) {
  return text.find_first_not_of(closing_signs) == std::string_view::npos;
}

void add_sentence_words(std::string_view text, PatternSentence& sentence) {
  for (const std::string& word : spaced_words(text)) {
    const std::size_t signs = word.find_last_not_of(closing_signs) + 1;
    if (signs > 0) sentence.push_back({word.substr(0, signs)});
    if (signs < word.size()) sentence.push_back({word.substr(signs)});
  }
}

class PatternInventor {
 public:
  explicit PatternInventor(const task::TaskConfig& task) : form_{task} {
    for (const task::AnswerField& field : form_.fields()) mentions_.emplace_back(field);
    before_field_.resize(mentions_.size());
    for (const auto& [input, answer] : std::views::zip(task.example_inputs, task.example_answers))
      add_example(input, answer);
  }

  void add_pattern(std::string_view pattern) {
    PatternSentence& sentence = sentences_.emplace_back();
    std::size_t copied = 0;
    for (const Placeholder& one : find_placeholders(pattern)) {
      add_sentence_words(pattern.substr(copied, one.begin - copied), sentence);
      const auto field = field_named(one.name, form_);
      sentence.push_back({.field = field, .is_open = !field});
      copied = one.end;
    }
    add_sentence_words(pattern.substr(copied), sentence);
  }

  InventedPair next() {
    const std::vector<std::string_view> values = values_.next();
    PatternSentence sentence;
    if (!sentences_.empty()) sentence = varied(sentences_[random_.below(sentences_.size())]);
    const bool is_in_capitals = has_only_capitals(sentence);
    for (std::size_t field = 0; field < values.size(); ++field) {
      if (std::ranges::contains(sentence, field, &SentencePiece::field)) continue;
      const auto place = static_cast<std::ptrdiff_t>(random_.below(sentence.size() + 1));
      sentence.insert(sentence.begin() + place, {.field = field});
    }
    std::string input;
    for (const SentencePiece& piece : sentence) {
      const std::string text =
          piece.field ? mentions_[*piece.field].draw(values[*piece.field], random_) : piece.text;
      if (!input.empty() && !is_closing_sign(text)) input += ' ';
      input += is_in_capitals ? upper(text) : text;
    }
    return {std::move(input), form_.joined(values)};
  }

 private:
  static bool has_only_capitals(const PatternSentence& sentence) {
    auto letters = sentence | std::views::transform(&SentencePiece::text) | std::views::join;
    return std::ranges::any_of(letters, is_upper) && std::ranges::none_of(letters, is_lower);
  }

  std::optional<std::size_t> field_of_word(std::string_view word, std::string_view answer) const {
    const std::vector<task::AnswerPart> parts = form_.split(answer);
    for (std::size_t field = 0; field < parts.size(); ++field) {
      const task::AnswerValue* const value = form_.fields()[field].find(parts[field].text);
      if (value != nullptr && mentions_[field].is_word_of(value->name, word)) return field;
    }
    return std::nullopt;
  }

  void add_example(std::string_view input, std::string_view answer) {
    PatternSentence words;
    add_sentence_words(input, words);
    PatternSentence& sentence = sentences_.emplace_back();
    for (const SentencePiece& word : words) {
      const auto field = field_of_word(word.text, answer);
      const bool is_word = !field && !is_closing_sign(word.text);
      if (is_word) other_words_.push_back(word.text);
      if (is_word && sentence.empty()) first_words_.push_back(word.text);
      if (field && !sentence.empty()) {
        if (sentence.back().field == field) continue;
        if (!is_closing_sign(sentence.back().text))
          before_field_[*field].push_back(sentence.back().text);
      }
      sentence.push_back(field ? SentencePiece{.field = field} : word);
    }
  }

  std::string one_of(const std::vector<std::string>& words) {
    return words.empty() ? std::string{} : words[random_.below(words.size())];
  }

  std::string word_for_open_place(const PatternSentence& sentence, std::size_t place) {
    if (place == 0) return one_of(first_words_);
    const auto field = place + 1 < sentence.size() ? sentence[place + 1].field : std::nullopt;
    return field && random_.below(2) == 0 ? one_of(before_field_[*field]) : std::string{};
  }

  PatternSentence varied(const PatternSentence& sentence) {
    PatternSentence changed;
    const auto add_word = [&](std::string word) {
      for (char& digit : word | std::views::filter(is_digit))
        digit = static_cast<char>('0' + random_.below(10));
      if (!word.empty()) changed.push_back({std::move(word)});
    };
    for (std::size_t place = 0; place < sentence.size(); ++place) {
      const SentencePiece& piece = sentence[place];
      if (place > 0 && random_.uniform() < added_word_share) add_word(one_of(other_words_));
      if (piece.field) {
        changed.push_back(piece);
      } else if (random_.uniform() >= dropped_word_share) {
        add_word(piece.is_open ? word_for_open_place(sentence, place) : piece.text);
      }
    }
    return changed;
  }

  task::AnswerForm form_;
  SeededSequence random_{1, "invented pairs"};
  DealtValues values_{form_, random_};
  std::vector<ValueMentions> mentions_;  ///< of each field
  std::vector<PatternSentence> sentences_;
  // These are the words of the examples that mention no value.
  std::vector<std::string> other_words_, first_words_;
  std::vector<std::vector<std::string>> before_field_;
};

}  // namespace

std::vector<InventedPair> pairs_of_patterns(const task::TaskConfig& task,
                                            std::span<const std::string> patterns,
                                            std::size_t count) {
  PatternInventor inventor{task};
  for (const std::string& pattern : patterns) inventor.add_pattern(pattern);
  std::vector<InventedPair> pairs(count);
  for (InventedPair& pair : pairs) pair = inventor.next();
  return pairs;
}

bool names_a_field(std::string_view pattern, const task::AnswerForm& form) {
  return std::ranges::any_of(find_placeholders(pattern), [&form](const Placeholder& one) {
    return field_named(one.name, form).has_value();
  });
}

}  // namespace hippocrypt::app
