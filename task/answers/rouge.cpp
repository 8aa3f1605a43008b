#include "task/answers/rouge.hpp"

#include <fmt/format.h>
#include <re2/re2.h>
#include <utf8proc.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>
#include <unordered_map>

#include "base/text.hpp"
#include "task/notes/pattern_places.hpp"

namespace hippocrypt::task {
namespace {

constexpr const char* unspaced_scripts =
    R"(\p{Han}\p{Hiragana}\p{Katakana}\p{Thai}\p{Lao}\p{Khmer}\p{Myanmar})";

std::string case_folded(std::string_view text) {
  constexpr auto options = static_cast<utf8proc_option_t>(
      UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_COMPAT | UTF8PROC_CASEFOLD | UTF8PROC_IGNORE);
  utf8proc_uint8_t* bytes = nullptr;
  const auto size = utf8proc_map(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                 static_cast<utf8proc_ssize_t>(text.size()), &bytes, options);
  const std::unique_ptr<utf8proc_uint8_t, void (*)(void*)> owner{bytes, std::free};
  if (size < 0) return lower(text);  // The text is not UTF-8.
  return {reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size)};
}

double overlap_f1(std::size_t common, std::size_t of_both) {
  return common == 0 ? 0 : 2 * static_cast<double>(common) / static_cast<double>(of_both);
}

std::map<std::string, std::size_t> count_ngrams(const RougeWords& words, std::size_t n) {
  std::map<std::string, std::size_t> counts;
  for (std::size_t first = 0; first + n <= words.size(); ++first) {
    std::string ngram;
    for (std::size_t i = first; i < first + n; ++i) ngram.append(words[i]).push_back(' ');
    ++counts[ngram];
  }
  return counts;
}

}  // namespace

RougeWords rouge_words(std::string_view text) {
  const std::string folded = case_folded(text);
  RougeWords words;
  for (const notes::TextPlace place : word_places(folded))
    words.push_back(folded.substr(place.begin, place.end - place.begin));
  return words;
}

std::vector<notes::TextPlace> word_places(std::string_view text) {
  static const std::string spaced = fmt::format(R"([^\PL{0}]|[^\PN{0}])", unspaced_scripts);
  static const RE2 word{fmt::format(R"((?:{0})(?:{0}|\pM)*|[\pL\pN]\pM*)", spaced)};
  return notes::matched_places(text, word);
}

bool has_digit_in(std::string_view word) {
  static const RE2 digit{R"(\pN)"};
  return notes::has_match(word, digit);
}

double rouge_n(const RougeWords& reference, const RougeWords& answer, std::size_t n) {
  if (reference.size() < n || answer.size() < n) return 0;
  auto wanted = count_ngrams(reference, n);
  std::size_t common = 0;
  for (const auto& [ngram, count] : count_ngrams(answer, n))
    common += std::min(count, wanted[ngram]);
  return overlap_f1(common, reference.size() + answer.size() - 2 * (n - 1));
}

// This is the algorithm of Hunt and Szymanski, which visits only the pairs of equal words.
double rouge_l(const RougeWords& reference, const RougeWords& answer) {
  std::unordered_map<std::string_view, std::vector<std::size_t>> places;  // descending
  for (std::size_t i = reference.size(); i-- > 0;) places[reference[i]].push_back(i);
  // A common subsequence of k + 1 words ends at ends[k] at the earliest.
  std::vector<std::size_t> ends;
  for (const std::string& word : answer) {
    const auto found = places.find(word);
    if (found == places.end()) continue;
    for (const std::size_t place : found->second) {
      const auto end = std::ranges::lower_bound(ends, place);
      if (end == ends.end()) {
        ends.push_back(place);
      } else {
        *end = place;
      }
    }
  }
  return overlap_f1(ends.size(), reference.size() + answer.size());
}

std::vector<double> lengths_in_words(const RougeWords& words) {
  static const RE2 ideograph{R"(^\p{Han})"};
  static const RE2 letter{R"(^[\p{Hiragana}\p{Katakana}ー\p{Thai}\p{Lao}\p{Khmer}\p{Myanmar}])"};
  std::vector<double> lengths(words.size(), 1);
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (static_cast<unsigned char>(words[i].front()) < 0x80) continue;
    if (RE2::PartialMatch(words[i], ideograph)) lengths[i] = 0.625;
    if (RE2::PartialMatch(words[i], letter)) lengths[i] = 0.375;
  }
  return lengths;
}

}  // namespace hippocrypt::task
