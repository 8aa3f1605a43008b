#include "task/generation/chosen_tokens.hpp"

#include <algorithm>
#include <ranges>

#include "base/byte_reader.hpp"
#include "base/sha256.hpp"
#include "base/trim.hpp"

namespace hippocrypt::task {
namespace {

/// One in so many forced tokens is learned, so that a model still spells the names as its tokenizer
/// does, and writes frequent ones without the lists.
constexpr unsigned forced_tokens_per_learned = 8;

/// Returns, for each byte of an answer and for its end, whether the lists allow another in its
/// place.
std::vector<bool> open_places(const AnswerForm& form, std::string_view answer,
                              std::span<const AnswerPart> parts) {
  std::vector<bool> is_open(answer.size() + 1);
  is_open.front() = true;  // An answer may be empty.
  for (const auto& [field, part] : std::views::zip(form.fields(), parts)) {
    if (part.begin == std::string_view::npos) break;
    const std::size_t begin = answer.size() - after_spaces(answer.substr(part.begin)).size();
    is_open[begin] = true;
    if (field.values.empty())
      std::fill_n(is_open.begin() + static_cast<std::ptrdiff_t>(begin), part.text.size() + 1, true);
    for (const AnswerValue& other : field.values) {
      const auto shared = std::ranges::mismatch(part.text, other.name).in1 - part.text.begin();
      if (other.name != part.text) is_open[begin + static_cast<std::size_t>(shared)] = true;
    }
  }
  return is_open;
}

/// Holds the text of an answer's tokens, and where each begins. A special token adds no text.
class SpelledAnswer {
 public:
  SpelledAnswer(const AnswerForm& form, const model::Tokenizer& tokenizer, const TokenIds& tokens) {
    for (const model::TokenId token : tokens) {
      text_ += tokenizer.parts().tokens.at(token);
      bounds_.push_back(text_.size());
    }
    parts_ = form.split(text_);
    is_open_ = open_places(form, text_, parts_);
  }
  SpelledAnswer(const SpelledAnswer&) = delete;
  SpelledAnswer& operator=(const SpelledAnswer&) = delete;

  const std::string& text() const { return text_; }
  const std::vector<AnswerPart>& parts() const { return parts_; }
  std::size_t end_of(std::size_t token) const { return bounds_[token + 1]; }
  bool is_choice(std::size_t token) const {
    const std::size_t begin = bounds_[token], end = std::max(end_of(token), begin + 1);
    return std::ranges::contains(is_open_ | std::views::take(end) | std::views::drop(begin), true);
  }

 private:
  std::string text_;
  std::vector<std::size_t> bounds_{0};
  std::vector<AnswerPart> parts_;  ///< They point into the text.
  std::vector<bool> is_open_;
};

}  // namespace

std::vector<bool> learned_answer_tokens(const AnswerForm& form, const model::Tokenizer& tokenizer,
                                        const TokenIds& prompt, const TokenIds& answer) {
  const SpelledAnswer spelled{form, tokenizer, answer};
  std::vector<bool> learned(answer.size());
  const Hash256 draws = sha256(raw_bytes(std::span{prompt}));
  for (std::size_t i = 0; i < answer.size(); ++i) {
    const auto draw = static_cast<unsigned>(draws[i % draws.size()]);
    learned[i] = spelled.is_choice(i) || draw % forced_tokens_per_learned == 0;
  }
  return learned;
}

std::vector<double> field_confidences(const AnswerForm& form, const model::Tokenizer& tokenizer,
                                      std::span<const model::TokenScore> scores) {
  if (scores.empty()) return {};
  TokenIds tokens;
  for (const model::TokenScore& score : scores) tokens.push_back(score.chosen.token);
  const SpelledAnswer spelled{form, tokenizer, tokens};
  const std::vector<AnswerPart>& parts = spelled.parts();
  std::vector<double> confidences(parts.size(), 1);
  for (std::size_t i = 0, field = 0; i < scores.size(); ++i) {
    while (field + 1 < parts.size() && parts[field + 1].begin < spelled.end_of(i)) ++field;
    if (spelled.is_choice(i)) confidences[field] *= double{scores[i].share_of_choices};
  }
  // The token that has ended the answer early has also left the other fields blank.
  for (std::size_t field = 1; field < parts.size(); ++field) {
    if (parts[field].begin >= spelled.text().size()) confidences[field] = confidences[field - 1];
  }
  return confidences;
}

}  // namespace hippocrypt::task
