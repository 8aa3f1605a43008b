#include "task/heads/word_windows.hpp"

#include <algorithm>

#include "base/characters.hpp"
#include "model/tokenizer/white_space.hpp"

namespace hippocrypt::task {
namespace {

/// Returns whether the character that holds the byte `at` is punctuation, or belongs to a script
/// that is written without spaces. UTF-8 has the order of the code points.
bool is_word_of_its_own(std::string_view text, std::size_t at) {
  constexpr std::pair<std::string_view, std::string_view> half_open_ranges[] = {
      {"\t", "0"},          {":", "A"},           {"[", "a"},           {"{", "\u00aa"},
      {"\u00ab", "\u00b2"}, {"\u00bb", "\u00c0"}, {"\u0e00", "\u10a0"}, {"\u2010", "\u2060"},
      {"\u2e80", "\ua000"}, {"\uff00", "\uff10"}, {"\uff1a", "\uff21"}};
  while (at > 0 && is_utf8_continuation(text[at])) --at;
  const std::string_view rest = text.substr(at);
  return std::ranges::any_of(half_open_ranges, [rest](const auto& range) {
    return range.first <= rest && rest < range.second;
  });
}

notes::TextPlace visible_place(std::string_view document, const model::LocatedToken& token) {
  std::string_view own = document.substr(token.begin, token.end - token.begin);
  own.remove_prefix(model::white_space_prefix(own));
  own.remove_suffix(model::white_space_suffix(own));
  const auto begin = static_cast<std::size_t>(own.data() - document.data());
  return {begin, begin + own.size()};
}

/// A Unigram tokenizer splits at white space only, so a mention would take the comma behind it.
std::vector<Word> words_in(std::string_view document, std::span<const model::LocatedToken> tokens,
                           bool splits_further, std::size_t limit) {
  std::vector<Word> words;
  for (std::size_t t = 0; t < tokens.size(); ++t) {
    const Word piece{visible_place(document, tokens[t]), t, t + 1};
    const auto is_parted_from = [&](const Word& word) {
      return !word.is_blank() && !piece.is_blank() && piece.place.begin >= word.place.end &&
             (is_word_of_its_own(document, piece.place.begin - 1) ||
              is_word_of_its_own(document, piece.place.begin));
    };
    if (t == 0 || tokens[t].word != tokens[t - 1].word || t - words.back().token == limit ||
        (splits_further && is_parted_from(words.back()))) {
      words.push_back(piece);
      continue;
    }
    Word& word = words.back();
    word.token_end = t + 1;
    if (word.is_blank()) word.place = piece.place;
    if (!piece.is_blank()) word.place.end = std::max(word.place.end, piece.place.end);
  }
  return words;
}

}  // namespace

TokenIds WordWindows::framed_tokens(const model::Tokenizer& tokenizer, std::size_t window) const {
  const TokenIds &prefix = tokenizer.parts().prefix, &suffix = tokenizer.parts().suffix;
  const auto own = tokens_of(window);
  TokenIds framed;
  framed.reserve(prefix.size() + own.size() + suffix.size());
  for (const auto part : {std::span{prefix}, own, std::span{suffix}})
    framed.insert(framed.end(), part.begin(), part.end());
  return framed;
}

std::span<const Word> WordWindows::own_words_of(std::size_t window) const {
  auto [begin, end] = windows[window];
  if (window > 0) begin = std::max(begin, (begin + windows[window - 1].second) / 2);
  if (window + 1 < windows.size()) end = std::min(end, (end + windows[window + 1].first) / 2);
  return std::span{words}.subspan(begin, end - begin);
}

std::vector<Word> WordWindows::visible_words() const {
  std::vector<Word> visible = words;
  std::erase_if(visible, [](const Word& word) { return word.is_blank(); });
  return visible;
}

Result<WordWindows> cut_word_windows(const model::Tokenizer& tokenizer, std::string_view document,
                                     std::size_t limit, bool overlaps) {
  HIPPOCRYPT_CHECK(limit > 0);
  const std::size_t shared = overlaps ? limit / 4 : 0;
  HIPPOCRYPT_TRY(const auto located, tokenizer.locate(document));
  WordWindows cut;
  for (const model::LocatedToken& token : located) cut.tokens.push_back(token.id);
  const bool is_unigram = tokenizer.parts().kind == model::TokenizerKind::unigram;
  const std::vector<Word>& words = cut.words = words_in(document, located, is_unigram, limit);
  for (std::size_t begin = 0, end = 0; end < words.size();) {
    const auto takes_next = [&] { return words[end].token_end - words[begin].token <= limit; };
    while (words[end].token - words[begin].token > shared || !takes_next()) ++begin;
    bool has_new_text = false;
    for (; end < words.size() && takes_next(); ++end) has_new_text |= !words[end].is_blank();
    if (has_new_text) cut.windows.emplace_back(begin, end);
  }
  return cut;
}

}  // namespace hippocrypt::task
