#include "task/notes/reading/patient_id.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <optional>

#include "base/text.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

/// [-]whole[.fraction][e[+-]exponent]
struct WrittenNumber {
  std::string sign, whole, point, fraction, exponent;

  int places() const { return exponent.empty() ? 0 : std::stoi(exponent); }
};

/// Returns nothing for a text that is no number, or has only digits.
std::optional<WrittenNumber> read_number(std::string_view text) {
  static const RE2 form{R"((-?)(\d+)(?:([.,])(\d*))?(?:[eE]([-+]?\d\d?))?)"};
  WrittenNumber number;
  if (text.find_first_of("-.eE") == text.npos ||
      !RE2::FullMatch({text.data(), text.size()}, form, &number.sign, &number.whole, &number.point,
                      &number.fraction, &number.exponent))
    return {};
  // A decimal comma only before an exponent: 1,000 may be a thousand.
  if (number.point == "," && number.exponent.empty()) return {};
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
  return has_word("patient subject participant person proband case study subj", lower(word));
}

}  // namespace

std::string plain_id(std::string_view text) {
  const auto number = read_number(text);
  if (!number || number->places() < 0) return std::string{text};
  const auto places = static_cast<std::size_t>(number->places());
  std::string fraction = number->fraction;
  fraction.resize(std::max(fraction.size(), places), '0');
  if (!is_zeros(fraction.substr(places))) return std::string{text};
  std::string digits = number->whole + fraction.substr(0, places);
  if (!number->exponent.empty())
    digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size() - 1));
  return is_zeros(digits) ? digits : number->sign + digits;
}

bool is_rounded_id(std::string_view text) {
  // Spreadsheets show numbers of twelve digits and more this way, with five decimals at most.
  constexpr int first_exponent = 11;
  constexpr std::size_t decimals = 5;
  const auto number = read_number(text);
  return number && number->places() >= first_exponent && number->fraction.size() == decimals;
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
  const bool is_negative = id.starts_with('-');
  if (is_negative) id.remove_prefix(1);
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
