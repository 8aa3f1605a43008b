#include "clinical/annotations/tokens.hpp"

#include <re2/re2.h>

#include "base/characters.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/option_help.hpp"

namespace hippocrypt::notes {
namespace {

/// Returns the character to which byte `at` belongs.
re2::StringPiece character_around(std::string_view text, std::size_t at) {
  at = character_start(text, at);
  return {text.data() + at, utf8_sequence_size(text.substr(at))};
}

bool is_unspaced(std::string_view text, std::size_t at = 0) {
  static const RE2 script{R"([\p{Han}\p{Thai}\p{Lao}\p{Khmer}\p{Myanmar}\p{Tibetan})"
                          R"(\x{3000}-\x{30FF}\x{FF00}-\x{FF9F}])"};
  return at < text.size() && (text[at] & 0x80) != 0 &&
         RE2::FullMatch(character_around(text, at), script);
}

/// Returns the tag's place in its mention as a letter, and its kind, which is empty outside.
std::pair<char, std::string_view> parts_of_tag(std::string_view tag) {
  if (tag.empty() || tag == "O" || tag == "o" || tag == "_" || tag == "-") return {'O', {}};
  if (!is_token_tag(tag)) return {'I', tag};
  return {tag[0], tag.size() > 2 ? tag.substr(2) : "entity"};
}

/// Returns the attribute that a kind such as "Negated" or "assertion=absent" stands for.
std::optional<MentionAttribute> qualifier_of(std::string_view kind,
                                             const AttributeMeanings& meanings) {
  const MentionAttribute attribute{std::string{cut_at(kind, '=')}, std::string{kind}};
  const auto meaning = meanings.of(attribute);
  if (kind.empty() && (!meaning || meaning->is_neutral)) return {};
  return attribute;
}

}  // namespace

bool is_token_tag(std::string_view text) {
  if (text == "O" || text == "B" || text == "I") return true;
  return text.size() > 2 && (text[1] == '-' || text[1] == '_') &&
         std::string_view{"BIESLUM"}.find(text[0]) != std::string_view::npos;
}

bool is_inside_word(std::string_view text, std::size_t at) {
  static const RE2 letter{R"([^\PL\p{Hangul}]|\pM)"};  // Korean attaches particles to its nouns.
  const auto is_part = [text](std::size_t i) {
    return is_letter(text[i]) && !is_unspaced(text, i) &&
           RE2::FullMatch(character_around(text, i), letter);
  };
  if (at == 0 || at >= text.size()) return false;
  return (is_digit(text[at - 1]) && is_digit(text[at])) || (is_part(at - 1) && is_part(at));
}

std::string join_tokens(std::span<const std::string> tokens, bool knows_scripts) {
  // Where each character is tagged, "CT" within Chinese is two tokens as well.
  const bool are_characters =
      std::ranges::all_of(tokens, [](const auto& t) { return count_characters(t) == 1; }) &&
      std::ranges::any_of(tokens, [](const auto& t) { return t == " " || is_unspaced(t); });
  std::string text;
  for (const std::string& token : tokens) {
    const bool is_apart = text.empty() || is_space(text.back()) || after_spaces(token).empty();
    const bool touches = are_characters || is_unspaced(token) || is_unspaced(text, text.size() - 1);
    text.append(is_apart || (knows_scripts && touches) ? "" : " ").append(token);
  }
  return text;
}

std::vector<Stretch> place_tokens(std::string_view text, std::span<const std::string> tokens) {
  static const RE2 gap{R"([\s\pZ\pC]*)"};
  std::vector<Stretch> places;
  for (std::string_view rest = after_spaces(text);
       tokens.empty() ? !rest.empty() : places.size() < tokens.size();) {
    const std::string_view token = tokens.empty() ? rest.substr(0, rest.find_first_of(" \t\r\n"))
                                                  : without_outer_spaces(tokens[places.size()]);
    re2::StringPiece next{rest.data(), rest.size()};
    if (!rest.starts_with(token)) RE2::Consume(&next, gap);
    const std::size_t at = text.size() - next.size();
    if (lower(text.substr(at, token.size())) != lower(token)) break;
    places.push_back({at, at + token.size()});
    rest = after_spaces(text.substr(places.back().end));
  }
  return places;
}

bool spell_text(std::span<const std::string> tokens, std::string_view text) {
  const std::vector<Stretch> places = place_tokens(text, tokens);
  return !places.empty() && places.size() == tokens.size() &&
         std::ranges::none_of(text.substr(places.back().end), is_alnum);
}

Status mark_tagged_tokens(std::string_view text, const AttributeMeanings& meanings, Marks& marks) {
  const std::vector<Stretch> places = place_tokens(text, marks.tokens);
  if (places.size() < marks.tokens.size()) {
    return Error{Errc::malformed, "the tokens differ from the text; make the text of them with " +
                                      how_to_set("text", "tokens")};
  }
  if (std::ranges::any_of(marks.tags, [&](const auto& c) { return c.size() != places.size(); })) {
    return Error{Errc::malformed,
                 "the numbers of tags and tokens differ; export a list 'tokens' with one entry for "
                 "each tag"};
  }
  std::vector<std::optional<std::size_t>> open(marks.tags.size());  // each column's mention
  for (std::size_t i = 0; i < places.size(); ++i) {
    std::vector<MentionAttribute> attributes;
    std::vector<bool> qualifies(open.size());
    bool has_kind = false;
    for (std::size_t c = 0; c < open.size() && open.size() > 1; ++c) {
      const std::string_view kind = parts_of_tag(marks.tags[c][i]).second;
      if (kind.empty()) continue;
      const auto attribute = qualifier_of(kind, meanings);
      if (attribute) attributes.push_back(*attribute);
      qualifies[c] = attribute.has_value();
      has_kind |= !attribute;
    }
    if (!has_kind) attributes.clear();
    for (std::size_t c = 0; c < open.size(); ++c) {
      const auto [place, kind] = parts_of_tag(marks.tags[c][i]);
      const auto last = std::exchange(open[c], {});
      if (kind.empty() || (qualifies[c] && (has_kind || kind.find('=') != kind.npos))) continue;
      const bool continues = last && place != 'B' && place != 'S' && place != 'U' &&
                             marks.mentions[*last].kind == kind;
      if (!continues)
        HIPPOCRYPT_TRY_VOID(marks.add({.pieces = {places[i]}, .kind = std::string{kind}}));
      const std::size_t own = continues ? *last : marks.mentions.size() - 1;
      marks.mentions[own].pieces.front().end = places[i].end;
      std::ranges::copy(attributes, std::back_inserter(marks.mentions[own].attributes));
      if (place == 'B' || place == 'I' || place == 'M') open[c] = own;
    }
  }
  return {};
}

}  // namespace hippocrypt::notes
