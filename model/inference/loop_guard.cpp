#include "model/inference/loop_guard.hpp"

#include <algorithm>
#include <cctype>

#include "base/characters.hpp"
#include "base/text.hpp"

namespace hippocrypt::model {
namespace {

/// A loop has two repeats and so many repeated tokens. Lists of equal values are mostly shorter.
constexpr std::size_t least_loop_tokens = 64;
/// At the token limit, one repeat is enough. It needs the first number, and at most the second.
constexpr std::size_t least_final_tokens = 8, enough_final_tokens = 32;

constexpr int sentence_rank = 4;

struct Occurrences {
  std::size_t all = 0, in_a_row = 0;
};

Occurrences occurrences_of(const std::string& passage, const std::string& text) {
  Occurrences found;
  if (passage.empty()) return found;
  std::size_t end = 0, row = 0;
  for (auto at = text.find(passage); at != std::string::npos; at = text.find(passage, end)) {
    row = at == end ? row + 1 : 1;
    found = {found.all + 1, std::max(found.in_a_row, row)};
    end = at + passage.size();
  }
  return found;
}

}  // namespace

std::optional<std::size_t> LoopGuard::push(TokenId token, bool is_at_limit) {
  answer_.push_back(token);
  repeated_.push_back(0);
  const std::size_t last = answer_.size() - 1;
  if (last > 0 && boundary_rank(last) >= sentence_rank) end_sentence(last);
  for (std::size_t period = 1; period <= last; ++period)
    repeated_[period] = answer_[last - period] == token ? repeated_[period] + 1 : 0;
  // The shortest period with the most repeated tokens describes the loop best.
  const auto period =
      static_cast<std::size_t>(std::ranges::max_element(repeated_) - repeated_.begin());
  const std::size_t needed = is_at_limit
                                 ? std::clamp(period, least_final_tokens, enough_final_tokens)
                                 : std::max(2 * period, least_loop_tokens);
  if (repeated_[period] < needed) return std::nullopt;
  return tokens_before_loop(period);
}

std::size_t LoopGuard::settled_tokens() const {
  if (answer_.empty()) return 0;
  const std::size_t unrepeated = answer_.size() - std::ranges::max(repeated_);
  const auto [begin, new_text_end] = *std::prev(new_text_ends_.upper_bound(unrepeated));
  const std::string begun = letters_of(std::span{answer_}.subspan(begin, unrepeated - begin));
  const auto similar = sentence_counts_.lower_bound(begun);
  const bool may_repeat = similar != sentence_counts_.end() && similar->first.starts_with(begun);
  return may_repeat ? new_text_end : unrepeated;
}

void LoopGuard::end_sentence(std::size_t end) {
  const auto [begin, new_text_end] = *new_text_ends_.rbegin();
  const std::string letters = letters_of(std::span{answer_}.subspan(begin, end - begin));
  const std::size_t count = ++sentence_counts_[letters];
  const bool is_new =
      !letters.empty() && (count == 1 || count <= occurrences_of(letters, prompt_).all);
  new_text_ends_[end] = is_new ? end : new_text_end;
}

std::string_view LoopGuard::bytes_of(TokenId token) const {
  const auto& all = tokenizer_->parts().tokens;
  return token < all.size() ? std::string_view{all[token]} : std::string_view{};
}

/// Leaves out case, spaces and punctuation, in which an answer may differ from its input.
std::string LoopGuard::letters_of(std::span<const TokenId> tokens) const {
  std::string letters;
  for (const TokenId token : tokens) {
    for (const char c : bytes_of(token)) {
      const auto byte = static_cast<unsigned char>(c);
      if (byte >= 0x80) {
        letters += c;
      } else if (is_alnum(c)) {
        letters += static_cast<char>(std::tolower(byte));
      }
    }
  }
  return letters;
}

/// Ranks an end before token `at`: a line is best, then a sentence, a clause, a word and a
/// character.
int LoopGuard::boundary_rank(std::size_t at) const {
  const std::string_view before = bytes_of(answer_[at - 1]), after = bytes_of(answer_[at]);
  if (before.empty() || after.empty()) return 1;
  if (before.ends_with('\n') || after.starts_with('\n')) return sentence_rank + 1;
  const bool has_stop = std::string_view{".!?"}.find(before.back()) != std::string_view::npos;
  if ((has_stop && after.starts_with(' ')) || before.ends_with("。")) return sentence_rank;
  if (after.starts_with(',') || after.starts_with(';')) return 3;
  if (after.starts_with(' ')) return 2;
  return is_utf8_continuation(after.front()) ? 0 : 1;
}

/// Returns nothing as long as the prompt has the passage as often as the answer.
std::optional<std::size_t> LoopGuard::tokens_before_loop(std::size_t period) const {
  const std::size_t first = answer_.size() - repeated_[period];
  std::size_t end = first;
  for (std::size_t at = first; at < std::min(first + period, answer_.size()); ++at) {
    if (boundary_rank(at) > boundary_rank(end)) end = at;
  }
  const std::string passage = letters_of(std::span{answer_}.subspan(end - period, period));
  const Occurrences given = occurrences_of(passage, prompt_);
  const std::size_t written = 1 + std::max<std::size_t>((answer_.size() - end) / period, 1);
  if (written <= given.all) return std::nullopt;
  if (given.in_a_row > 1) return end + period * (given.in_a_row - 1);
  // A model often repeats single sentences before it falls into a regular loop.
  const auto sentence = new_text_ends_.find(end);
  return sentence != new_text_ends_.end() && sentence->second > 0 ? sentence->second : end;
}

}  // namespace hippocrypt::model
