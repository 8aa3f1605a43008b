#include "clinical/heads/word_windows.hpp"

#include <algorithm>

#include "base/characters.hpp"
#include "base/text.hpp"
#include "clinical/heads/structured_windows.hpp"
#include "model/tokenizer/white_space.hpp"
#include "task/notes/windows.hpp"

namespace hippocrypt::task {
namespace {

/// Returns whether the character that holds the byte `at` is punctuation, or belongs to a script
/// that is written without spaces. UTF-8 has the order of the code points.
bool is_word_of_its_own(std::string_view text, std::size_t at) {
  constexpr std::pair<std::string_view, std::string_view> half_open_ranges[] = {
      {"\t", "0"},          {":", "A"},           {"[", "a"},           {"{", "\u00aa"},
      {"\u00ab", "\u00b2"}, {"\u00bb", "\u00c0"}, {"\u0e00", "\u10a0"}, {"\u2010", "\u2060"},
      {"\u2e80", "\ua000"}, {"\uff00", "\uff10"}, {"\uff1a", "\uff21"}};
  const std::string_view rest = text.substr(character_start(text, at));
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

/// Returns the bytes at which windows begin. Short lines, such as a heading and its list, share a
/// window, but a line of prose ends one: a head does worse on more text than it was trained with.
Result<std::vector<std::size_t>> sentence_window_starts(const model::Tokenizer& tokenizer,
                                                        std::string_view document,
                                                        std::span<const model::LocatedToken> tokens,
                                                        std::size_t limit) {
  HIPPOCRYPT_TRY(const auto parts, (TextCodec{tokenizer, {}}.windows(document, limit)));
  std::vector<std::size_t> starts(parts.size());
  std::ranges::transform(parts, starts.begin(), &notes::TextPlace::begin);
  std::size_t end = 0;
  auto line = tokens.begin();
  for (const notes::TextPlace sentence : notes::find_sentences(document)) {
    const std::string_view gap = document.substr(end, sentence.begin - end);
    end = sentence.end;
    if (gap.find_first_of("\r\n") == gap.npos) continue;
    std::size_t length = 0;
    for (; line != tokens.end() && line->begin < sentence.begin; ++line) ++length;
    if (4 * length >= limit) starts.push_back(sentence.begin);
  }
  std::ranges::sort(starts);
  return starts;
}

std::uint8_t marks_of_word(const Word& word) {
  if (word.role == WordRole::context) return context_mark | word.marks;
  std::uint8_t marks = word.marks;
  if (word.role == WordRole::begins_cell) marks |= begins_cell_mark;
  if (word.last == '(') marks |= opens_bracket_mark;
  if (word.last == ')') marks |= closes_bracket_mark;
  if (word.last == ';' || word.last == ':') marks |= clause_mark;
  return marks;
}

}  // namespace

std::vector<Word> words_in(std::string_view document, std::span<const model::LocatedToken> tokens,
                           WordEnd ends, std::size_t limit) {
  std::vector<Word> words;
  for (std::size_t t = 0; t < tokens.size(); ++t) {
    const Word piece{visible_place(document, tokens[t]), t, t + 1};
    const auto is_parted_from = [&](const Word& word) {
      const std::size_t at = piece.place.begin;
      if (word.is_blank() || piece.is_blank() || at < word.place.end) return false;
      return is_word_of_its_own(document, at - 1) || is_word_of_its_own(document, at) ||
             (ends == WordEnd::also_after_digits && is_digit(document[at - 1]) &&
              !is_digit(document[at]));
    };
    if (t == 0 || tokens[t].word != tokens[t - 1].word || t - words.back().token == limit ||
        (ends != WordEnd::nowhere && is_parted_from(words.back()))) {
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

WordRange touched_words(std::span<const Word> words, notes::TextPlace place) {
  const auto first = std::ranges::partition_point(
      words, [&place](const Word& one) { return one.place.end <= place.begin; });
  auto begin = static_cast<std::size_t>(first - words.begin());
  while (begin < words.size() && words[begin].role == WordRole::context) ++begin;
  std::size_t end = begin;
  while (end < words.size() && words[end].place.begin < place.end) ++end;
  return {begin, end};
}

TokenIds WordWindows::framed_tokens(const model::Tokenizer& tokenizer, std::size_t window) const {
  const TokenIds &prefix = tokenizer.parts().prefix, &suffix = tokenizer.parts().suffix;
  const auto own = tokens_of(window);
  TokenIds framed;
  framed.reserve(prefix.size() + own.size() + suffix.size());
  for (const auto part : {std::span{prefix}, own, std::span{suffix}})
    framed.insert(framed.end(), part.begin(), part.end());
  return framed;
}

std::vector<Word> WordWindows::visible_words() const {
  std::vector<Word> visible = words;
  std::erase_if(visible, [](const Word& word) { return word.is_blank(); });
  return visible;
}

std::vector<std::uint8_t> WordWindows::row_marks() const {
  std::vector<std::uint8_t> marks;
  for (std::size_t w = 0; w < windows.size(); ++w) {
    const std::size_t first = marks.size();
    for (const Word& word : words_of(w)) {
      if (!word.is_blank()) marks.push_back(marks_of_word(word));
    }
    marks.at(first) |= opens_window_mark;
  }
  return marks;
}

Result<WordWindows> cut_word_windows(const model::Tokenizer& tokenizer, std::string_view document,
                                     std::size_t limit, WindowCut how) {
  HIPPOCRYPT_CHECK(limit > 0);
  if (const auto* rules = std::get_if<notes::StructureRules>(&how))
    return cut_structured_windows(tokenizer, document, limit, *rules);
  const PlainCut plain = std::get<PlainCut>(how);
  const std::size_t shared = plain == PlainCut::overlapping ? limit / 4 : 0;
  HIPPOCRYPT_TRY(const auto located, tokenizer.locate(document));
  WordWindows cut;
  for (const model::LocatedToken& token : located) cut.tokens.push_back(token.id);
  // A Unigram tokenizer splits at white space only, so a mention would take the comma behind it.
  const bool is_unigram = tokenizer.parts().kind == model::TokenizerKind::unigram;
  const std::vector<Word>& words = cut.words =
      words_in(document, located, is_unigram ? WordEnd::at_punctuation : WordEnd::nowhere, limit);
  std::vector<std::size_t> starts;
  if (plain == PlainCut::sentences && cut.tokens.size() > limit) {
    HIPPOCRYPT_TRY(starts, sentence_window_starts(tokenizer, document, located, limit));
  }
  const auto part_of = [&](std::size_t word) {
    return std::ranges::upper_bound(starts, words[word].place.begin);
  };
  for (std::size_t begin = 0, end = 0; end < words.size();) {
    const auto takes_next = [&] {
      return words[end].token_end - words[begin].token <= limit && part_of(end) == part_of(begin);
    };
    while (words[end].token - words[begin].token > shared || !takes_next()) ++begin;
    bool has_new_text = false;
    for (; end < words.size() && takes_next(); ++end) has_new_text |= !words[end].is_blank();
    if (has_new_text) cut.windows.emplace_back(begin, end);
  }
  return cut;
}

}  // namespace hippocrypt::task
