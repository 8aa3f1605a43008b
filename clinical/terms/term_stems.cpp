#include "clinical/terms/term_stems.hpp"

#include <algorithm>

#include "clinical/terms/term_words.hpp"
#include "task/notes/pattern_places.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::task {
namespace {

// A word stands for a digit, for a negation or for nothing.
constexpr std::pair<std::string_view, char> word_meanings[] = {
    {"the of in to and with nos unspecified nd rd th de del la el los las en al con por un una sai "
     "der die das des mit und du le les et avec",
     ' '},
    {"non no not without sin sans nicht ohne", '!'},
    {"i one first uno", '1'},
    {"ii two second dos", '2'},
    {"iii three third tres", '3'},
    {"iv four fourth cuatro", '4'},
    {"v five fifth cinco", '5'},
    {"vi six", '6'},
    {"vii seven", '7'},
    {"viii eight", '8'},
    {"ix nine", '9'}};

std::string_view without_ending(std::string_view word) {
  if (word.size() <= 4 || !is_letter(word.front())) return word;
  if (word.ends_with('s')) word.remove_suffix(1);
  if (word.ends_with('a') || word.ends_with('o') || word.ends_with('e')) word.remove_suffix(1);
  return word;
}

// In "t(9;22)", "HER2 (+)" and "(R)-warfarin", the brackets hold what matters.
bool opens_optional_words(std::string_view term, std::size_t at, bool follows_optional) {
  if ((term[at] != '(' && term[at] != '[') || at + 1 == term.size() || !is_letter(term[at + 1]))
    return false;
  if (follows_optional || (at > 0 && term[at - 1] == ' ')) return true;
  const std::string_view start = term.substr(at + 1, 4);
  return (at > 0 && start.starts_with("s)")) ||
         (start.size() == 4 && std::ranges::all_of(start.substr(1), is_lower));
}

}  // namespace

bool is_filler(std::string_view word) { return notes::look_up_word<word_meanings>(word) == ' '; }

std::vector<std::string> term_stems(std::string_view folded) {
  std::vector<std::string> stems;
  std::string negation;
  for (std::string_view word : split_term(folded)) {
    // "IIIb" is "3 b".
    const bool is_staged = word.size() > 1 && word.front() == 'i' && word.back() <= 'c' &&
                           word.find_first_not_of("iv") == word.size() - 1;
    const char meaning =
        notes::look_up_word<word_meanings>(word.substr(0, word.size() - (is_staged ? 1 : 0)));
    if (meaning == '!') negation = "!";
    if (meaning == '!' || meaning == ' ') continue;
    if (meaning != 0) stems.push_back(std::exchange(negation, {}) + meaning);
    if (meaning != 0 && !is_staged) continue;
    if (meaning != 0) word.remove_prefix(word.size() - 1);
    stems.push_back(std::exchange(negation, {}).append(without_ending(word)));
  }
  if (!negation.empty()) stems.push_back(negation);
  // "NOS" and "de" may be abbreviations.
  if (stems.empty() && !folded.empty()) stems.emplace_back(folded);
  return stems;
}

std::string without_optional_words(std::string_view term) {
  static const RE2 vague_clause{
      R"(^\s*(?:(?i:unspecified|not otherwise spec|not elsewhere class|no especificad)|)"
      R"((?:NOS|NEC|SAI)\b))"};
  static const RE2 vague_end{R"(^(?i:unspecified) | +(?:NOS|NEC|SAI|(?i:unspecified)) *$)"};
  std::string kept;
  for (std::size_t at = 0, depth = 0, closed = term.npos; at < term.size(); ++at) {
    if (term[at] == ',' && depth == 0) {
      if (notes::has_match(term.substr(at + 1, 32), vague_clause)) at = term.find(',', at + 1);
      if (at == term.npos) break;
    }
    if (opens_optional_words(term, at, at == closed)) ++depth;
    if (depth == 0) kept += term[at];
    if (depth > 0 && (term[at] == ')' || term[at] == ']')) {
      --depth;
      closed = at + 1;
    }
  }
  RE2::GlobalReplace(&kept, vague_end, "");
  return kept;
}

std::vector<std::string> respellings(const std::string& stem) {
  constexpr std::size_t fixed_letters = 2, least_letters = 6, least_for_exchange = 10;
  std::vector<std::string> all;
  if (stem.size() < least_letters || stem.size() > 40 || !std::ranges::all_of(stem, is_lower))
    return all;
  for (std::size_t at = fixed_letters; at <= stem.size(); ++at) {
    for (char letter = 'a'; letter <= 'z'; ++letter) {
      all.emplace_back(stem).insert(at, 1, letter);
      if (at < stem.size() && stem.size() >= least_for_exchange)
        all.emplace_back(stem)[at] = letter;
    }
    if (at < stem.size()) all.emplace_back(stem).erase(at, 1);
    if (at + 1 >= stem.size()) continue;
    std::string& swapped = all.emplace_back(stem);
    std::swap(swapped[at], swapped[at + 1]);
  }
  return all;
}

std::uint64_t stem_key(std::string_view stem) {
  // The sum of a thousand such hashes still does not reach the count.
  return (std::uint64_t{1} << key_size_shift) + (spelling_hash(stem) >> (64 - key_size_shift + 10));
}

}  // namespace hippocrypt::task
