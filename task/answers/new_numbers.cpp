#include "task/answers/new_numbers.hpp"

#include <re2/re2.h>
#include <utf8proc.h>

#include <algorithm>
#include <set>

#include "base/text.hpp"
#include "task/notes/pattern_places.hpp"

namespace hippocrypt::task {
namespace {

/// Blanks the marks of numbered lists, which count up from 1 at the beginnings of lines or
/// sentences. A list within a line needs two items, since "Grade: 1. Clear margins" is none.
std::string without_list_marks(std::string_view text) {
  static const RE2 mark{R"((?:^|\n|[.:;!?] )[ \t(*]*\d{1,2}[.)]\** +\S)"};
  static const RE2 digits{R"(\d+)"};
  std::string rest{text};
  notes::TextPlace first;
  int next = 1;
  for (const notes::TextPlace place : notes::matched_places(text, mark)) {
    const std::string_view match = text_at(text, place);
    const notes::TextPlace within = notes::matched_places(match, digits).front();
    const int value = std::stoi(std::string{text_at(match, within)});
    if (value != 1 && (value != next || match.starts_with(':'))) continue;
    next = value + 1;
    const notes::TextPlace number{place.begin + within.begin, place.begin + within.end};
    if (value == 1) first = number;
    if (value == 1 && place.begin > 0 && !match.starts_with('\n')) continue;
    for (const auto [begin, end] : {first, number})
      rest.replace(begin, end - begin, end - begin, ' ');
  }
  return rest;
}

std::vector<std::string> written_numbers(std::string_view whole_text) {
  const std::string text = without_list_marks(whole_text);
  // A point belongs to the digits behind it, as in ".5 mg", unless it ends a word.
  static const RE2 number{R"((?:^|[\s(<>=])(\.\p{Nd}+)|(\p{Nd}+(?:[.,\x{66B}]\p{Nd}+)*))"};
  std::vector<std::string> numbers;
  re2::StringPiece rest{text.data(), text.size()};
  for (std::string fraction, other; RE2::FindAndConsume(&rest, number, &fraction, &other);)
    numbers.push_back(fraction + other);
  return numbers;
}

std::string with_ascii_digits(std::string_view number) {
  const auto is_decimal = [](utf8proc_int32_t code) {
    return utf8proc_category(code) == UTF8PROC_CATEGORY_ND;
  };
  std::string ascii;
  while (!number.empty()) {
    utf8proc_int32_t code = 0;
    const auto bytes = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(number.data()),
                                        static_cast<utf8proc_ssize_t>(number.size()), &code);
    number.remove_prefix(bytes > 0 ? static_cast<std::size_t>(bytes) : 1);
    if (!is_decimal(code)) {
      ascii += code == ',' ? ',' : '.';
      continue;
    }
    // Unicode has the digits of every script in a row, from 0 to 9.
    utf8proc_int32_t zero = code;
    while (is_decimal(zero - 1)) --zero;
    ascii += static_cast<char>('0' + (code - zero) % 10);
  }
  return ascii;
}

std::string without_outer_zeros(std::string_view number) {
  std::string_view whole = cut_at(number, '.');
  while (whole.starts_with('0')) whole.remove_prefix(1);
  while (number.ends_with('0')) number.remove_suffix(1);
  return std::string{whole} + '.' + std::string{number};
}

/// Returns the value in one spelling, or the value of each part of a date or a list.
std::vector<std::string> values_of_number(std::string_view written) {
  static const RE2 has_thousands{R"([1-9]\d{0,2}(,\d{3})+(\.\d+)?)"};
  static const RE2 may_have_thousands{R"([1-9]\d{0,2}\.\d{3})"};
  std::string number = with_ascii_digits(written);
  if (RE2::FullMatch(number, may_have_thousands)) return {number};  // 1.000 need not be 1.
  if (RE2::FullMatch(number, has_thousands)) std::erase(number, ',');
  std::ranges::replace(number, ',', '.');
  if (std::ranges::count(number, '.') < 2) return {without_outer_zeros(number)};
  std::vector<std::string> parts;
  for (std::string_view rest = number; !rest.empty();)
    parts.push_back(without_outer_zeros(cut_at(rest, '.')));
  return parts;
}

}  // namespace

std::vector<std::string> new_numbers(std::string_view answer, const Messages& asked) {
  std::set<std::string> known;
  const auto learn = [&known](const std::string& number) {
    const std::size_t before = known.size();
    for (std::string& value : values_of_number(number)) known.insert(std::move(value));
    return known.size() > before;
  };
  for (const model::ChatMessage& message : asked)
    std::ranges::for_each(written_numbers(message.content), learn);
  std::vector<std::string> found;
  for (std::string& number : written_numbers(answer)) {
    if (learn(number)) found.push_back(std::move(number));
  }
  return found;
}

}  // namespace hippocrypt::task
