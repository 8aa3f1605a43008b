#pragma once
// Writes an answer such as {"drug":["aspirin"],"finding":["fever","cough"]} token by token, or the
// same as lines "drug: aspirin". Whatever the logits are, the kinds come in their order and every
// value is a span of one text.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "model/inference/quotable_text.hpp"
#include "model/inference/token_trie.hpp"

namespace hippocrypt::model {

struct Quote {
  std::size_t kind = 0;
  std::string value;              ///< as the model wrote it, with single spaces
  std::vector<ByteRange> places;  ///< all spans that it stands for, in order
  /// The probability that the model goes on to a value of this kind here, writes it and ends it.
  double probability = 0.0;
};

class QuoteWriter {
 public:
  struct Options {
    bool is_free = false;  ///< values may be any texts; those that are no spans have no places
    /// If it is not empty, this answer is written, which gives the probabilities of its values.
    std::string dictated = {};
    /// The answer is a line break and one line for each value. An empty line ends it, and so does a
    /// token that the trie leaves out, such as the end of the text.
    bool has_lines = false;
    /// A kind that is skipped cannot come later, so greedy decoding loses most values of rare
    /// kinds. With this, a line gets the first kind that is plausible instead of the likeliest.
    /// Its value is then a quote only if the model is fairly sure of it.
    bool tries_plausible_kinds = false;
  };

  /// `kinds` are UTF-8, and `tokens` must outlive the writer.
  QuoteWriter(const TokenTrie& tokens, std::span<const std::string> kinds, std::string_view text,
              Options options);

  /// Adds the likeliest of the allowed tokens to the answer, and returns it. Errors: not_finite.
  Result<TokenId> write(std::span<const float> logits);
  bool is_complete() const { return states_.front().phase == Phase::complete; }
  /// Returns whether the answer is complete, or the vocabulary lacks the byte that must follow.
  bool is_done() const { return is_complete() || is_stuck_; }
  const std::string& answer() const { return answer_; }
  /// Returns the values that were ended, each once for its kind.
  const std::vector<Quote>& quotes() const { return quotes_; }

 private:
  enum class Phase : std::uint8_t {
    start,
    kind,
    value,
    after_value,
    before_value,
    after_list,
    complete
  };
  struct State {
    Phase phase = Phase::start;
    std::size_t next_kind = 0;  ///< the first that may still come; the one before it is open
    bool may_repeat = false;    ///< another line of the open kind may come
    bool has_text = false;      ///< the value is not empty
    std::string pending;        ///< what was written of a kind's opening, or of a character
    QuotableText::Matches matches;
  };

  bool step(std::size_t depth, char byte);
  bool step_in_lines(std::size_t depth, char byte);
  bool step_in_kind(const State& from, char byte, State& to) const;
  bool step_in_value(const State& from, char byte, State& to) const;
  bool open_value(State& to) const;
  std::vector<TokenId> allowed_tokens(std::span<const float> logits, float largest);
  std::optional<TokenId> likeliest_end(std::span<const float> logits) const;
  const TokenId* first_plausible_kind(std::span<const TokenId> allowed,
                                      std::span<const float> logits, float largest) const;
  void append(char byte, double probability);
  void end_value();

  const TokenTrie* tokens_;
  std::vector<std::string> openings_;  ///< of each kind: what stands before its first value
  QuotableText text_;
  Options options_;
  std::vector<State> states_;  ///< behind the answer, then behind each byte of a token on trial
  std::string answer_;
  std::size_t value_begin_ = 0;    ///< in the answer
  double probability_ = 1.0;       ///< of the answer since the last value
  std::set<std::string> in_list_;  ///< the values of the open kind as they were written
  std::size_t repeats_ = 0;        ///< in that list
  std::vector<Quote> quotes_;
  bool is_tentative_ = false;  ///< Greedy decoding would not have begun the open line.
  bool is_stuck_ = false;
};

}  // namespace hippocrypt::model
