#include "task/notes/negation_cues.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/text.hpp"
#include "task/notes/pattern_places.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::string_view empty_box = R"((?:\[[ _]?\]|\( \)|[☐□]))";
constexpr std::string_view ticked_box = R"((?:\[[x✓✔]\]|\(x\)|[☑☒]))";

/// Takes one sign, or two boxes with "yes" and "no".
std::optional<bool> is_denial(std::string_view sign) {
  static const RE2 boxes{fmt::format("{}|{}", empty_box, ticked_box)},
      tick{std::string{ticked_box}};
  const std::vector<TextPlace> own = matched_places(sign, boxes);
  if (own.empty()) return sign.find('+') == sign.npos;
  const bool is_first_ticked = has_match(text_at(sign, own[0]), tick);
  if (own.size() == 1) return is_first_ticked ? std::nullopt : std::optional{true};
  if (is_first_ticked == has_match(text_at(sign, own[1]), tick)) return {};
  return is_first_ticked == (sign.find("no") < sign.find("yes"));
}

/// Returns how far a sign reaches into the words behind it. Only a denial reaches through a list.
std::size_t reach_of_sign(std::string_view after, bool is_denied) {
  static const RE2 end{
      R"([;.]|\w+ ?:|\b(?:but|however|except|has|reports|with|without|no|not|denies)\b)"};
  const std::vector<TextPlace> ends = matched_places(after, end);
  return std::min(ends.empty() ? after.size() : ends[0].begin,
                  is_denied ? after.npos : after.find(','));
}

}  // namespace

std::vector<std::size_t> contrast_ends(std::string_view sentence) {
  static const RE2 contrast{
      R"((?i)\b(?:but|however|except|although|though|whereas|besides|(?:apart|aside) from|)"
      R"(other than|pero|salvo|excepto|aunque|sino|sin embargo|aber|jedoch|außer|sondern|)"
      R"(mais|sauf|cependant)\b)"};
  // "No sign, however, of pneumonia" and "suspected but ruled out" still deny it.
  static const RE2 aside{R"((?i)^,? (?:of|any|or|have|not limited|)"
                         R"((?:(?:was|were|is|has|been|later|then) )*)"
                         R"((?:ruled out|excluded|not (?:seen|found|confirmed)))\b)"};
  std::vector<std::size_t> ends;
  for (const TextPlace word : matched_places(sentence, contrast)) {
    if (!has_match(sentence.substr(word.end), aside)) ends.push_back(word.end);
  }
  return ends;
}

std::vector<SignedPlace> signed_places(std::string_view sentence) {
  static const std::string forms = fmt::format(
      R"((?:(?:{0}|{1}) *(?:yes|no)\b[ /,]*){{2}}|(?:\b(?:yes|no) *(?:{0}|{1})[ /,]*){{2}}|)"
      R"({0}|{1}|[(\[][-+−–](?:ve)?[)\]]|[-+−–]ve\b|: ?(?:no|none|[-+]) ?(?:$|[,;.]))",
      empty_box, ticked_box);
  // The minus of "-fever" may be a bullet, unless the sentence also has "+cough".
  static const RE2 sign{forms}, any_sign{forms + R"(|\B[-+]\b)"}, bare_plus{R"(\B\+[a-z]{3})"};
  static const RE2 opening{R"((?:^|[,;:]|\b(?:and|but|is|with))\s*$)"};
  static const RE2 closing{R"(^\s*(?:$|[,;.]|[\w ]+:))"};
  const std::string text = lower(sentence);
  const std::vector<TextPlace> signs =
      matched_places(text, has_match(text, bare_plus) ? any_sign : sign);
  std::vector<SignedPlace> places;
  bool leads =
      false;  // The sign stands before its words, and so does the next, unless none follow.
  for (std::size_t i = 0; i < signs.size(); ++i) {
    const std::size_t from = i == 0 ? 0 : signs[i - 1].end;
    const std::size_t to = i + 1 == signs.size() ? text.size() : signs[i + 1].begin;
    const auto before = text_at(text, {from, signs[i].begin}),
               after = text_at(text, {signs[i].end, to});
    const std::size_t last = before.find_last_not_of(" \t:?|");
    const bool is_answer = last != before.npos && before.find_first_of(":?", last) != before.npos;
    const std::string_view own = text_at(text, signs[i]);
    const bool follows =
        is_answer ? own.find("yes") != own.npos || has_match(after, closing)
                  : std::ranges::none_of(after.substr(0, after.find_first_of(",;")), is_alnum);
    leads = own[0] != ':' && (own.size() == 1 || after.starts_with(" for ") ||
                              (!follows && (leads || has_match(before, opening))));
    const std::optional<bool> denies = is_denial(own);
    if (denies && leads) {
      places.push_back({{signs[i].end, signs[i].end + reach_of_sign(after, *denies)}, *denies});
    } else if (denies && last != before.npos && !before.substr(0, last + 1).ends_with("gram")) {
      places.push_back({{from + last, from + last + 1}, *denies});
    }
  }
  return places;
}

}  // namespace hippocrypt::notes
