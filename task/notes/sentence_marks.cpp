#include "task/notes/sentence_marks.hpp"

#include <utf8proc.h>

#include <algorithm>

#include "base/characters.hpp"
#include "base/text.hpp"
#include "base/visible_ascii.hpp"
#include "task/notes/fact_place.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::string_view ascii_spaces = " \t\r\n\f\v", no_break_space = "\u00a0";

utf8proc_category_t first_category(std::string_view text) {
  utf8proc_int32_t code = 0;
  utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &code);
  return code > 0 ? utf8proc_category(code) : UTF8PROC_CATEGORY_CN;
}

std::string_view after_character(std::string_view text) {
  std::size_t size = std::min<std::size_t>(1, text.size());
  while (size < text.size() && is_utf8_continuation(text[size])) ++size;
  return text.substr(size);
}

bool has_character(std::string_view text, bool (*begins_with_it)(std::string_view)) {
  while (!text.empty() && !begins_with_it(text)) text = after_character(text);
  return !text.empty();
}

TextPlace find_stop(std::string_view text, std::size_t from) {
  constexpr std::string_view wide_stops[] = {"\u3002", "\uff01", "\uff1f"};
  for (std::size_t at = from; at < text.size(); ++at) {
    if (static_cast<unsigned char>(text[at]) >= 0xE0 && is_among(wide_stops, text.substr(at, 3)))
      return {at, at + 3};
    if (text[at] != '.' && text[at] != '!' && text[at] != '?') continue;
    const std::size_t end = std::min(text.find_first_not_of(")]\"'", at + 1), text.size());
    if (end == text.size() || leading_spaces(text.substr(end, 2)) > 0) return {at, end};
  }
  return {text.npos, text.npos};
}

/// Takes the text on both sides of a full stop. Case decides only behind short words.
bool ends_at_full_stop(std::string_view before, std::string_view after) {
  const std::string_view written = last_word(trim_spaces(before));
  const std::string_view earlier = last_word(
      trim_spaces(before.substr(0, static_cast<std::size_t>(written.data() - before.data()))));
  const std::string_view word =
      written.substr(std::min(written.find_first_not_of("(["), written.size()));
  const std::size_t length = count_characters(word);
  if (is_abbreviation(word) ||
      (earlier.empty() && length > 0 && std::ranges::all_of(word, is_digit)))
    return false;
  if (length == 1 && begins_with_letter(word))  // "vitamin D. She", but not "by J. Smith"
    return is_capitalised(after) && count_characters(earlier) >= 5 && begins_lower(earlier);
  if (word.size() >= 2 && word[word.size() - 2] == '.' && is_letter(word.back()))
    return is_capitalised(after);
  return !begins_lower(after) || length > 3 || begins_lower(before);
}

}  // namespace

std::size_t leading_spaces(std::string_view text) {
  if (text.empty() || is_visible_ascii(text[0])) return 0;  // This is the usual case.
  for (std::size_t at = 0;; at += no_break_space.size()) {
    at = std::min(text.find_first_not_of(ascii_spaces, at), text.size());
    if (!text.substr(at).starts_with(no_break_space)) return at;
  }
}

std::string_view trim_spaces(std::string_view text) {
  text.remove_prefix(leading_spaces(text));
  for (;; text.remove_suffix(no_break_space.size())) {
    text = text.substr(0, text.find_last_not_of(ascii_spaces) + 1);
    if (!text.ends_with(no_break_space)) return text;
  }
}

std::string_view first_word(std::string_view text) {
  std::size_t end = 0;
  while (end < text.size() && leading_spaces(text.substr(end, 2)) == 0) ++end;
  return text.substr(0, end);
}

std::string_view last_word(std::string_view text) {
  std::size_t begin = text.size();
  while (begin > 0 && ascii_spaces.find(text[begin - 1]) == text.npos &&
         !text.substr(0, begin).ends_with(no_break_space))
    --begin;
  return text.substr(begin);
}

std::size_t count_words(std::string_view text) {
  std::size_t words = 0;
  for (; !(text = text.substr(leading_spaces(text))).empty(); ++words)
    text.remove_prefix(first_word(text).size());
  return words;
}

bool begins_lower(std::string_view text) { return first_category(text) == UTF8PROC_CATEGORY_LL; }

bool begins_upper(std::string_view text) { return first_category(text) == UTF8PROC_CATEGORY_LU; }

bool begins_with_letter(std::string_view text) {
  const utf8proc_category_t category = first_category(text);
  return category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_LO;
}

bool has_lower(std::string_view text) { return has_character(text, begins_lower); }

bool is_capitalised(std::string_view text) {
  return begins_upper(text) && begins_lower(after_character(text));
}

bool is_in_capitals(std::string_view text) {
  return count_characters(text) >= 5 && has_character(text, begins_upper) && !has_lower(text);
}

bool is_abbreviation(std::string_view word) {
  constexpr std::string_view known =
      "al approx ca cf dr dra dres e.g fig figs hr i.e inc incl mme mr mrs ms prof pt resp sp spp "
      "sr sra st vs z.b";
  return word.size() <= 6 && has_word(known, lower(word));
}

std::string_view leading_label(std::string_view text, StructureRules rules) {
  constexpr std::size_t most_words = 5;
  const std::size_t end = text.find_first_of(":.,;()\t\r\n");
  if (end == text.npos || text[end] != ':' || !begins_with_letter(text)) return {};
  const std::string_view label = text.substr(0, end + 1), next = text.substr(end + 1, 2);
  const bool is_first = rules == StructureRules::first;
  const bool is_label = (next.empty() || leading_spaces(next) > 0) &&
                        !(is_first && label.ends_with(" :")) && label.find("  ") == label.npos &&
                        count_words(is_first ? label : text.substr(0, end)) <= most_words;
  return is_label ? label : std::string_view{};
}

bool has_stop(std::string_view text) { return find_stop(text, 0).end != text.npos; }

std::string_view first_sentence(std::string_view item) {
  TextPlace stop = find_stop(item, 0);
  for (; stop.end != item.npos && item[stop.begin] == '.'; stop = find_stop(item, stop.end)) {
    const std::string_view rest = item.substr(stop.end);
    if (ends_at_full_stop(item.substr(0, stop.begin), rest.substr(leading_spaces(rest)))) break;
  }
  return item.substr(0, stop.end);
}

}  // namespace hippocrypt::notes
