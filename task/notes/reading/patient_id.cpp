#include "task/notes/reading/patient_id.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <optional>

#include "base/text.hpp"

namespace hippocrypt::notes {
namespace {

/// [-]whole[.fraction][e[+-]exponent]
struct WrittenNumber {
  bool is_negative = false;
  std::string_view whole, fraction;
  std::optional<int> exponent;
};

std::string_view take_digits(std::string_view& text) {
  const std::size_t end = std::min(text.find_first_not_of("0123456789"), text.size());
  const std::string_view digits = text.substr(0, end);
  text.remove_prefix(end);
  return digits;
}

bool take(std::string_view& text, std::string_view any_of) {
  if (text.empty() || any_of.find(text.front()) == std::string_view::npos) return false;
  text.remove_prefix(1);
  return true;
}

std::optional<WrittenNumber> read_number(std::string_view text) {
  WrittenNumber number;
  number.is_negative = take(text, "-");
  number.whole = take_digits(text);
  // A decimal comma only before an exponent: 1,000 may be a thousand.
  const bool has_exponent = text.find_first_of("eE") != std::string_view::npos;
  if (take(text, has_exponent ? ".," : ".")) number.fraction = take_digits(text);
  if (number.whole.empty()) return {};
  if (take(text, "eE")) {
    const bool is_minus = take(text, "-");
    if (!is_minus) take(text, "+");
    const std::string_view digits = take_digits(text);
    if (digits.empty() || digits.size() > 2) return {};
    int exponent = 0;
    for (const char digit : digits) exponent = exponent * 10 + (digit - '0');
    number.exponent = is_minus ? -exponent : exponent;
  }
  if (!text.empty()) return {};
  return number;
}

bool is_zeros(std::string_view digits) {
  return digits.find_first_not_of('0') == std::string_view::npos;
}

/// Returns whether `word` is written as words are: "Refill", "follow-up" or "URGENT".
bool is_plain_word(std::string_view word) {
  const auto is_part = [](char c) { return is_letter(c) || c == '-' || c == '\''; };
  if (word.empty() || !std::ranges::all_of(word, is_part)) return false;
  const auto is_case_change = [](char a, char b) { return is_lower(a) && is_upper(b); };
  return std::ranges::adjacent_find(word, is_case_change) == word.end();
}

/// Such a word stands before the number in an ID like "Patient 12".
bool is_id_label(std::string_view word) {
  constexpr std::string_view labels[] = {"patient", "subject", "participant", "person",
                                         "proband", "case",    "study",       "subj"};
  return std::ranges::find(labels, lower(word)) != std::end(labels);
}

}  // namespace

std::string plain_id(std::string_view text) {
  const auto number = read_number(text);
  if (!number) return std::string{text};
  std::string digits{number->whole};
  std::string rest{number->fraction};
  if (number->exponent) {
    const auto places = static_cast<std::size_t>(std::max(0, *number->exponent));
    if (*number->exponent < 0) return std::string{text};
    rest.resize(std::max(rest.size(), places), '0');
    digits += rest.substr(0, places);
    rest.erase(0, places);
    digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size() - 1));
  }
  if (!is_zeros(rest)) return std::string{text};
  return (number->is_negative && !is_zeros(digits) ? "-" : "") + digits;
}

bool is_rounded_id(std::string_view text) {
  // Spreadsheets show numbers of twelve digits and more this way, with five decimals at most.
  constexpr int first_exponent = 11;
  constexpr std::size_t decimals = 5;
  const auto number = read_number(text);
  return number && number->exponent && *number->exponent >= first_exponent &&
         number->fraction.size() == decimals;
}

std::string canonical_id(std::string_view id, bool keeps_case) {
  constexpr std::string_view no_break_space = "\xC2\xA0";
  constexpr std::size_t shortest_encoded = 15;  // as in base64, where case tells IDs apart
  keeps_case |= id.size() >= shortest_encoded && id.find(' ') == std::string_view::npos &&
                std::ranges::any_of(id, is_lower) && std::ranges::any_of(id, is_upper) &&
                std::ranges::any_of(id, is_digit);
  std::string out;
  for (std::size_t i = 0; i < id.size(); ++i) {
    if (id.substr(i).starts_with(no_break_space)) {
      ++i;
    } else if (!is_space(id[i])) {
      out.push_back(keeps_case ? id[i] : to_upper(id[i]));
    }
  }
  // Zeros in later numbers stay, or hexadecimal IDs of one length could become equal.
  const std::size_t first = std::min(out.find_first_of("0123456789"), out.size());
  std::size_t end = first;
  while (end + 1 < out.size() && out[end] == '0' && is_digit(out[end + 1])) ++end;
  out.erase(first, end - first);
  return out;
}

std::optional<std::string_view> id_by_pattern(const RE2& pattern, std::string_view value) {
  re2::StringPiece parts[2];
  const int count = pattern.NumberOfCapturingGroups() > 0 ? 2 : 1;
  const bool is_found =
      pattern.Match({value.data(), value.size()}, 0, value.size(), RE2::UNANCHORED, parts, count);
  if (!is_found || parts[count - 1].empty()) return {};
  return std::string_view{parts[count - 1].data(), parts[count - 1].size()};
}

bool is_placeholder_id(std::string_view id) {
  const bool is_negative = take(id, "-");
  if (id.empty()) return false;
  const bool is_nines = id.find_first_not_of('9') == std::string_view::npos;
  return is_zeros(id) || (is_negative ? is_nines || id == "1" : is_nines && id.size() >= 4);
}

ValueShape shape_of_value(std::string_view value) {
  constexpr std::size_t long_word = 4;  // which the "van" and "de" of names are not
  std::size_t words = 0, long_words = 0, later_lower = 0, later_long_lower = 0;
  for (std::string_view rest = value; !rest.empty();) {
    std::string_view word = cut_at(rest, ' ');
    word = word.substr(0, word.find_last_not_of(".,:;?!)") + 1);
    if (word.empty()) continue;
    ++words;
    if (!is_plain_word(word)) continue;
    const bool is_long = word.size() >= long_word && !is_id_label(word);
    if (is_long) ++long_words;
    if (words == 1 || !is_lower(word.front())) continue;
    ++later_lower;
    if (is_long) ++later_long_lower;
  }
  if (long_words == 0) return ValueShape::code;
  if (later_long_lower == 0) return ValueShape::words;
  if (words >= 4 && later_lower >= 2) return ValueShape::sentence;
  // Two words in lower case may be a name.
  return words == 2 && is_lower(value.front()) ? ValueShape::words : ValueShape::phrase;
}

}  // namespace hippocrypt::notes
