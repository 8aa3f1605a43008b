#include "task/answers/quotes.hpp"

#include <algorithm>

#include "base/trim.hpp"
#include "task/answers/rouge.hpp"
#include "task/notes/structure.hpp"

namespace hippocrypt::task {
namespace {

/// Two texts are taken to say the same from this share of common content words.
constexpr double least_common_share = 0.4;
/// Sentences resemble an answer from this ROUGE-L. Those of a dialogue rarely resemble its note.
constexpr double least_resemblance = 0.35;
/// These bound the time and the memory that one pair takes in training.
constexpr std::size_t most_labelled_sentences = 256, most_quote_bytes = 600;

bool ends_with_mark(std::string_view text, std::initializer_list<std::string_view> marks) {
  text = without_outer_spaces(text);
  return std::ranges::any_of(marks, [text](auto mark) { return text.ends_with(mark); });
}

bool ends_as_question(std::string_view text) { return ends_with_mark(text, {"?", "？", "؟"}); }

bool takes_quotes(std::string_view answer) {
  return !ends_as_question(answer) && !ends_with_mark(answer, {"}", "]", ">", "```"});
}

std::string with_single_spaces(std::string text) {
  std::ranges::replace_if(text, is_space, ' ');
  const auto are_spaces = [](char first, char second) { return first == ' ' && second == ' '; };
  text.erase(std::unique(text.begin(), text.end(), are_spaces), text.end());
  return text;
}

/// An item under "Denies:" would say the opposite without its heading.
std::string sentence_with_heading(std::string_view input, const notes::Sentence& sentence) {
  std::string text{text_at(input, sentence.heading)};
  if (!text.empty()) text += text.ends_with(':') ? " " : ": ";
  text += text_at(input, sentence.place);
  return with_single_spaces(std::move(text));
}

/// Returns the distinct statements of an input. A single sentence leaves nothing to select.
std::vector<Quote> quotable_sentences(std::string_view input) {
  const auto sentences = notes::find_structure(input, notes::StructureRules::third);
  if (sentences.size() < 2) return {};
  std::vector<Quote> found;
  std::set<std::string> seen;
  for (const notes::Sentence& sentence : sentences) {
    const std::string_view own = text_at(input, sentence.place);
    const std::size_t bytes = own.size() + text_at(input, sentence.heading).size();
    if (bytes > most_quote_bytes || ends_as_question(own) || own.ends_with(':')) continue;
    Quote next{sentence_with_heading(input, sentence), content_stems_of(own)};
    if (!next.content.empty() && seen.insert(next.text).second) found.push_back(std::move(next));
  }
  return found;
}

/// Only sentences with a full stop count, since a quote would spoil a label or a list of values.
std::vector<Stems> reference_statements(std::string_view reference) {
  if (!takes_quotes(reference)) return {};
  std::vector<Stems> statements;
  for (const auto& sentence : notes::find_structure(reference, notes::StructureRules::third)) {
    if (statements.size() == most_labelled_sentences) break;
    const std::string_view text = text_at(reference, sentence.place);
    if (ends_with_mark(text, {".", "。", "।"})) statements.push_back(content_stems_of(text));
  }
  return statements;
}

std::vector<std::uint16_t> selector_features(std::string_view sentence) {
  std::vector<std::uint16_t> features;
  for (const std::string& stem : stems_of(sentence))
    features.push_back(model::SentenceSelector::feature_of(stem));
  return features;
}

double stem_f1(const Stems& first, const Stems& second) {
  return 2 * static_cast<double>(common_stems(first, second).size()) /
         static_cast<double>(first.size() + second.size());
}

double stem_recall(const Stems& wanted, const Stems& given) {
  return static_cast<double>(common_stems(wanted, given).size()) /
         static_cast<double>(wanted.size());
}

}  // namespace

model::LabelledInput label_input(std::string_view input, std::string_view reference) {
  const std::vector<Stems> statements = reference_statements(reference);
  std::vector<model::LabelledSentence> labelled;
  std::string repeated;
  for (const Quote& sentence : quotable_sentences(input)) {
    if (labelled.size() == most_labelled_sentences) break;
    const auto repeats = [&sentence](const Stems& statement) {
      return stem_f1(sentence.content, statement) >= least_common_share;
    };
    labelled.push_back(
        {selector_features(sentence.text), std::ranges::any_of(statements, repeats)});
    if (labelled.back().is_repeated) repeated += sentence.text + '\n';
  }
  const double resemblance = rouge_l(rouge_words(reference), rouge_words(repeated));
  return {std::move(labelled), resemblance >= least_resemblance};
}

SelectedSentences::SelectedSentences(const model::SentenceSelector& selector,
                                     std::string_view input, double threshold) {
  if (!selector.is_active()) return;
  for (Quote& sentence : quotable_sentences(input)) {
    sentence.score = selector.score(selector_features(sentence.text));
    if (sentence.score > threshold) selected_.push_back(std::move(sentence));
  }
}

bool SelectedSentences::are_expected() const {
  double sum = 0;
  for (const Quote& sentence : selected_) sum += sentence.score;
  return sum >= 1;
}

bool SelectedSentences::should_replace(std::string_view answer) const {
  if (!are_expected() || !takes_quotes(answer)) return false;
  const Stems said = content_stems_of(answer);
  return std::ranges::all_of(selected_, [&said](const Quote& sentence) {
    return common_stems(sentence.content, said).empty();
  });
}

std::vector<Quote> SelectedSentences::missing_from(std::string_view answer) const {
  if (selected_.empty() || !takes_quotes(answer)) return {};
  const Stems said = content_stems_of(answer);
  std::vector<Quote> quotes;
  for (const Quote& sentence : selected_) {
    if (stem_recall(sentence.content, said) < least_common_share) quotes.push_back(sentence);
  }
  return quotes;
}

}  // namespace hippocrypt::task
