#pragma once
// The options and the result of generating text with a Model.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <vector>

namespace hippocrypt {

/// How text is generated. By default it is decoded as the adapter records, or else greedily.
struct GenerateOptions {
  std::size_t max_tokens = 256;    ///< limit of new tokens
  double temperature = 0.0;        ///< above 0, tokens are sampled
  std::size_t top_k = 0;           ///< samples from the k likeliest tokens; 0: from all
  double top_p = 1.0;              ///< samples from the fewest tokens that reach this probability
  std::uint64_t seed = 1;          ///< the same seed gives the same text
  std::string json_schema = {};    ///< a JSON Schema that the text must follow; empty: none
  std::size_t sequences = 1;       ///< continuations that are sampled as one batch; 1 in a chat
  std::uint64_t cache_mib = 4096;  ///< memory limit of a prompt's KV cache
  /// Receives the first sequence piece by piece, in whole UTF-8 characters. Returning false ends
  /// the generation.
  std::function<bool(std::string_view)> on_text = {};
  /// Ends the generation after the current token. The text so far is returned, not an error.
  std::stop_token stop = {};
  /// Whether the prompt is used as it is, even if it lacks the words of the task's template.
  bool raw_prompt = false;
  /// Whether a model such as Qwen3 thinks before it answers in a chat. By default it does not with
  /// a schema, and otherwise follows its chat template.
  std::optional<bool> thinking = {};
  /// Changes the adapter's decoding, by the keys of [task], as in {{"num_beams", 5}}. A flag is 0
  /// or 1. The three members above of the same names do so only if they differ from their defaults.
  std::map<std::string, double> decoding = {};
  /// Whether an adapter that writes answers reads RTF and HTML as they are, and not as plain text.
  bool keeps_markup = false;
};

/// What was generated, and how long it took.
struct Generation {
  /// One continuation of the prompt.
  struct Sequence {
    std::string text;                   ///< without the prompt
    std::vector<std::uint32_t> tokens;  ///< with the token that ended it, but without quotes
    /// "stop", "max_tokens", "context" or "interrupted". With a schema, "length" replaces the
    /// second and third: the text is valid, but was closed early, and on_message gets a warning.
    /// "loop" says that the loop guard has ended the text before its repeats.
    std::string finish;

    /// Returns whether a limit or the caller stopped it before its end.
    bool is_cut() const { return finish != "stop" && finish != "loop"; }
  };

  std::vector<Sequence> sequences;  ///< at least one
  std::size_t prompt_tokens = 0;    ///< in a chat, all that came before the answer
  double prompt_seconds = 0.0;      ///< time to the first token
  std::size_t steps = 0;            ///< decoding steps after the first token
  std::size_t step_tokens = 0;      ///< tokens of those steps, over all sequences
  double step_seconds = 0.0;        ///< time of those steps
  bool is_input_cut = false;  ///< The model has not read the input's middle, or the oldest turns.
  /// The mark of a model that is not private, which must stay with its texts; else empty.
  std::string origin = {};

  /// Returns the text of the first sequence.
  const std::string& text() const { return sequences.front().text; }
};

/// Lets a structured binding name the first six members, however many follow them.
template <std::size_t index, class Generated>
requires std::is_same_v<std::remove_cvref_t<Generated>, Generation>
auto&& get(Generated&& generation) {
  constexpr std::tuple members{&Generation::sequences,      &Generation::prompt_tokens,
                               &Generation::prompt_seconds, &Generation::steps,
                               &Generation::step_tokens,    &Generation::step_seconds};
  return std::forward<Generated>(generation).*std::get<index>(members);
}

}  // namespace hippocrypt

template <>
struct std::tuple_size<hippocrypt::Generation> : std::integral_constant<std::size_t, 6> {};

template <std::size_t index>
struct std::tuple_element<index, hippocrypt::Generation>
    : std::tuple_element<index, tuple<vector<hippocrypt::Generation::Sequence>, size_t, double,
                                      size_t, size_t, double>> {};
