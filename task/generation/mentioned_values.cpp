#include "task/generation/mentioned_values.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include "base/trim.hpp"

namespace hippocrypt::task {
namespace {

/// Stands for the end of the answer, so that "ball" is told from the beginning of "balloons".
constexpr std::string_view end_of_values{"\0", 1};

/// So many pieces that are unique among a thousand names give the feature long_phrase the value 1.
constexpr double pieces_of_long_phrase = 5.5;

/// Holds what the mentioned values of a field gain, by their names with what follows those.
using ValueGains = std::map<std::string, float>;

/// Returns the most that a field can still gain if it begins with `text`.
float best_gain(const ValueGains& gains, std::string_view text) {
  text = after_spaces(text);
  float best = 0;
  for (const auto& [value, gain] : gains) {
    if (value.starts_with(text) || text.starts_with(value)) best = std::max(best, gain);
  }
  return best;
}

bool begins_with_negation(std::string_view name) {
  const std::vector<WordHash> words = read_note_words(name).words;
  return !words.empty() && std::ranges::contains(negating_words(), words.front());
}

/// Besides stop words, one word may stand in between, as in "no sign of a fracture".
bool is_negated_mention(const NoteWords& text, const SentenceFeatures& found) {
  constexpr std::size_t reach = 2;
  const std::size_t sentence = found.sentence == 0 ? 0 : text.sentences[found.sentence - 1].end;
  const auto tells = [](WordHash word) { return !std::ranges::contains(stop_words(), word); };
  auto before = std::span{text.words}.first(found.phrase.words.first).subspan(sentence) |
                std::views::reverse | std::views::filter(tells) | std::views::take(reach);
  return std::ranges::any_of(
      before, [](WordHash word) { return std::ranges::contains(negating_words(), word); });
}

}  // namespace

MentionedValues::MentionedValues(const TaskConfig& task) : form_{AnswerForm::of(task)} {
  for (const AnswerField& field : form_->fields()) {
    std::vector<LabelName> names;
    names.reserve(field.values.size());
    for (const AnswerValue& value : field.values) names.push_back({names.size(), value.name});
    matchers_.emplace_back(names.size(), names);
  }
}

model::ChoiceBias MentionedValues::bias_for(std::string_view input, double bonus) const {
  if (bonus == 0) return {};
  const NoteWords words = read_note_words(input, true, Spelling::keep);
  std::vector<ValueGains> gains(matchers_.size());
  for (const auto& [field, matcher, own] : std::views::zip(form_->fields(), matchers_, gains)) {
    const std::string_view after = field.after.empty() ? end_of_values : field.after;
    for (const SentenceFeatures& found : matcher.match(words)) {
      const std::string_view name = field.values[found.label].name;
      if (is_negated_mention(words, found) && !begins_with_negation(name)) continue;
      float& gain = own[std::string{name}.append(after)];
      gain = std::max(
          gain, static_cast<float>(bonus * pieces_of_long_phrase * found.features[long_phrase]));
    }
  }
  return [this, gains = std::move(gains)](std::string_view text,
                                          std::span<const std::string_view> next,
                                          std::span<float> logits) {
    const std::vector<AnswerPart> parts = form_->split(text);
    std::size_t field = parts.size() - 1;
    while (parts[field].begin == std::string_view::npos) --field;
    const std::string begun{text.substr(parts[field].begin)};
    // Only the difference counts, so that a beam gets each value's gain once.
    const float before = best_gain(gains[field], begun);
    for (const auto& [bytes, logit] : std::views::zip(next, logits)) {
      const std::string longer = std::string{begun}.append(bytes.empty() ? end_of_values : bytes);
      logit += best_gain(gains[field], longer) - before;
    }
  };
}

}  // namespace hippocrypt::task
