#include "clinical/deidentify/quotations.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

#include "base/text.hpp"
#include "clinical/deidentify/normalize.hpp"

namespace hippocrypt::privacy {
namespace {

/// A longer identifier is found as several overlapping parts.
constexpr std::size_t most_quoted_tokens = 12;
/// Beyond so many keys, only the parts that begin an identifier are kept, which bounds the memory.
constexpr std::size_t most_quoted_parts = 100000;
/// Shorter keys keep their punctuation, so that the date 3/4 is not the number 34.
constexpr std::size_t telling_key_bytes = 5;

/// Calls `visit(key, last)` for each run of tokens from `first` to a word or a number.
template <class Visit>
void for_each_key(const Document& document, std::size_t first, const Visit& visit) {
  const std::vector<Token>& tokens = document.tokens();
  if (tokens[first].kind == TokenKind::mark) return;
  std::string bare, punctuated;
  for (std::size_t i = first; i < std::min(tokens.size(), first + most_quoted_tokens); ++i) {
    if (tokens[i].is_mark_of("\"[]{}")) return;
    std::string written = lower(document.written(tokens[i]));
    if (written.ends_with("'s")) written.resize(written.size() - 2);
    punctuated += (i > first && tokens[i].blank_before ? " " : "") + written;
    std::ranges::copy_if(written, std::back_inserter(bare), is_alnum);
    if (tokens[i].kind == TokenKind::mark) continue;
    visit(bare.size() < telling_key_bytes ? punctuated : bare, i);
  }
}

/// Returns whether one token of an identifier gives it away, unlike a year or the word "Street".
bool is_telling(const Token& token, Category category) {
  if (category == Category::name) return !token.is(word_particle | word_title | word_credential);
  if (category == Category::age) return token.word.starts_with("ninety");
  return category != Category::date && !token.is_word() && token.size() >= 4;
}

/// Returns the 96 of "96M", or of a "96-year-old" that a cue has given another category.
std::optional<std::string> leading_age(const std::string& value, Category category) {
  const std::size_t digits = value.find_first_not_of("0123456789");
  const std::size_t unit = value.find_first_not_of("- ", digits);
  const bool is_old = (digits == 2 && value[0] == '9') || (digits == 3 && value[0] == '1');
  if (!is_old || unit == std::string::npos) return {};
  if (category != Category::age && to_lower(value[unit]) != 'y') return {};
  return value.substr(0, digits);
}

/// Returns whether a short number is a measurement or a part of another number: 96 %, 120/96.
bool is_other_number(const Document& document, std::size_t at) {
  const std::vector<Token>& tokens = document.tokens();
  const auto joins = [&tokens](std::size_t mark) {
    return mark > 0 && mark + 1 < tokens.size() && tokens[mark].is_mark_of("./") &&
           tokens[mark - 1].kind == TokenKind::number &&
           tokens[mark + 1].kind == TokenKind::number && !tokens[mark + 1].blank_before;
  };
  if ((at > 0 && joins(at - 1)) || joins(at + 1)) return true;
  if (at + 1 < tokens.size() && !tokens[at + 1].starts_line) {
    const Token& next = tokens[at + 1];
    if (next.word.starts_with('y') || next.word == "in") return false;  // An age has these too.
    if (next.is_mark('%') || (next.is(word_unit) && next.size() > 1)) return true;
  }
  std::size_t reach = 1;
  while (reach < 5 && reach <= at && tokens[at - reach].is_mark_of("\":=[")) ++reach;
  return document.has_cue_before(at, CueKind::quantity, reach) ||
         document.has_cue_before(at, CueKind::no_date, reach);
}

/// Returns whether a common word in lower case is a key, or stands in a sentence: "will improve".
bool is_other_word(const Document& document, std::size_t at) {
  const std::vector<Token>& tokens = document.tokens();
  const Token& token = tokens[at];
  if (token.letter_case != TokenCase::lower || !token.is(word_english | word_safe)) return false;
  const std::string_view rest = document.text.substr(token.end);
  return rest.starts_with(':') || rest.starts_with("\":") ||
         (!token.starts_line && tokens[at - 1].is_word()) ||
         (at + 1 < tokens.size() && !tokens[at + 1].starts_line && tokens[at + 1].is_word());
}

/// Normalises a text after decoding its JSON escapes, which a completion may hide a name behind.
NormalizedText unescaped(std::string_view text) {
  NormalizedText decoded;
  for (std::size_t at = 0; at < text.size();) {
    std::string piece(1, text[at]);
    std::size_t size = 1;
    if (text[at] == '\\') {
      const std::string escape{text.substr(at, text.substr(at).starts_with("\\u") ? 6 : 2)};
      const auto value = nlohmann::json::parse('"' + escape + '"', nullptr, false);
      if (value.is_string()) {
        piece = value.get<std::string>();
        size = escape.size();
      }
    }
    decoded.text += piece;
    decoded.source.resize(decoded.text.size(), static_cast<std::uint32_t>(at));
    at += size;
  }
  decoded.source.push_back(static_cast<std::uint32_t>(text.size()));
  NormalizedText normalized = normalize(decoded.text);
  for (std::uint32_t& offset : normalized.source) offset = decoded.source[offset];
  return normalized;
}

}  // namespace

void Quotations::add_key(const std::string& key, Value value) {
  if (key.size() < 2) return;
  Value& known = values_.try_emplace(key, value).first->second;
  if (known.source != value.source) known.source = SIZE_MAX;
}

void Quotations::add(std::size_t source, Category category, std::string_view value) {
  const std::string text = normalize(value).text;
  const Document document{text, Lexicon::instance()};
  const std::vector<Token>& tokens = document.tokens();
  const auto words = std::ranges::count_if(
      tokens, [](const Token& token) { return token.kind != TokenKind::mark; });
  if (const auto age = leading_age(text, category)) add_key(*age, {Category::age, source});
  for (std::size_t first = 0; first < tokens.size(); ++first) {
    if (first > 1 && values_.size() >= most_quoted_parts) return;
    std::ptrdiff_t count = 0;
    for_each_key(document, first, [&](const std::string& key, std::size_t last) {
      const bool is_part =
          first == last ? is_telling(tokens[first], category) : key.size() >= telling_key_bytes;
      if (++count == words || is_part) add_key(key, {category, source});
    });
  }
}

void Quotations::find_at(Document& document, std::size_t first, std::size_t index) const {
  const Token& token = document.tokens()[first];
  const Value* longest = nullptr;
  std::size_t end = first;
  for_each_key(document, first, [&](const std::string& key, std::size_t last) {
    const auto known = values_.find(key);
    if (known == values_.end() || known->second.source == index) return;
    longest = &known->second;
    end = last;
  });
  if (longest == nullptr) return;
  const bool is_short_number = token.kind == TokenKind::number && token.size() < telling_key_bytes;
  if (end == first && is_short_number && is_other_number(document, first)) return;
  if (end == first && token.is_word() && is_other_word(document, first)) return;
  document.add_tokens(first, end, longest->category, 0.7, "masked elsewhere in the note");
}

std::vector<Span> Quotations::find(std::size_t index, std::string_view text) const {
  if (values_.empty()) return {};
  const NormalizedText normalized = unescaped(text);
  Document document{normalized.text, Lexicon::instance()};
  for (std::size_t i = 0; i < document.tokens().size(); ++i) find_at(document, i, index);
  for (Span& span : document.found) to_original(span, normalized);
  return std::move(document.found);
}

}  // namespace hippocrypt::privacy
