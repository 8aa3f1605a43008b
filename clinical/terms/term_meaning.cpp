#include "clinical/terms/term_meaning.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "clinical/deidentify/lexicon.hpp"
#include "clinical/terms/term_stems.hpp"
#include "clinical/terms/term_words.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::task {
namespace {

// Each of these begins a phrase with another role, which has a bit. The first phrase has bit 0.
constexpr std::pair<std::string_view, unsigned> phrase_openers[] = {
    {"to into hacia vers zu zum zur", 2},
    {"from desde", 4},
    {"by por debido debida durch infolge par", 8},
    {"after following tras nach apres", 16},
    {"on over than before causing complicating sobre", 32},
    {"without sin ohne sans", 64}};

// Returns the phrases in which each stem stands. An index puts words behind a comma ("Shunt, left
// to right"), so only clauses that have several phrases count.
std::map<std::string, unsigned> phrases_of_stems(std::string_view text) {
  std::map<std::string, unsigned> all;
  while (!text.empty()) {
    const std::string clause = fold_term(cut_at(text, ','));
    std::map<std::string_view, unsigned> own;
    unsigned phrase = 1;
    std::string_view last;
    for (const std::string_view word : split_term(clause)) {
      const bool is_to = (word == "a" || word == "al") &&
                         notes::has_word("secundario secundaria secondaire due", last);
      const unsigned opened = notes::look_up_word<phrase_openers>(is_to ? "to" : word);
      if (opened != 0) phrase = opened;
      if (opened == 0 && !is_filler(word) && word != "due") own[word] |= phrase;
      last = word;
    }
    for (const auto& [word, phrases] : own) {
      if (phrase != 1) all[term_stems(word).front()] |= phrases;
    }
  }
  return all;
}

bool has_opposites(const std::vector<std::string>& stems) {
  constexpr std::pair<std::string_view, std::string_view> opposites[] = {
      {"left", "right"},  {"izquierd", "derech"}, {"link", "recht"}, {"gauch", "droit"},
      {"upper", "lower"}, {"positiv", "negativ"}, {"male", "femal"}};
  return std::ranges::any_of(opposites, [&stems](const auto& pair) {
    return std::ranges::count(stems, pair.first) > 0 && std::ranges::count(stems, pair.second) > 0;
  });
}

// Takes away what British spelling and Latin or English plurals change.
std::string common_spelling(std::string_view stem) {
  static const std::pair<RE2, const char*> changes[] = {{"[ao]e", "e"}, {"our", "or"}, {"z", "s"},
                                                        {"k", "c"},     {"ll", "l"},   {"er$", "r"},
                                                        {"[aiuy]$", ""}};
  std::string word{stem};
  for (const auto& [pattern, with] : changes) RE2::GlobalReplace(&word, pattern, with);
  return word;
}

// A wrong letter is a slip only if its key lies beside the right one, or if both sound alike.
bool is_unlikely_exchange(std::string_view stem, std::string_view known) {
  constexpr std::string_view keys = "qwertyuiop_asdfghjkl__zxcvbnm",
                             alike[] = {"aeiouy", "cksz", "gj"};
  constexpr std::size_t row = 11;
  if (stem.size() != known.size()) return false;
  const auto [typed, meant] = std::mismatch(stem.begin(), stem.end(), known.begin());
  if (typed == stem.end() || !std::equal(typed + 1, stem.end(), meant + 1)) return false;
  const std::size_t a = keys.find(*typed), b = keys.find(*meant);
  const std::size_t distance = std::max(a, b) - std::min(a, b);
  const auto has_both = [one = *typed, other = *meant](std::string_view group) {
    return group.find(one) != group.npos && group.find(other) != group.npos;
  };
  return distance != 1 && distance != row && distance != row - 1 &&
         std::ranges::none_of(alike, has_both);
}

}  // namespace

bool reverses_meaning(std::string_view mention, std::string_view term) {
  const auto own = phrases_of_stems(mention), others = phrases_of_stems(term);
  for (const auto& [stem, phrases] : own) {
    const auto other = others.find(stem);
    if (other != others.end() && (other->second & phrases) == 0) return true;
  }
  if (!own.empty() && !others.empty()) return false;
  // Exactly two words have changed places in "right arm and left leg", and in "right-left shunt".
  const auto a = term_stems(fold_term(mention)), b = term_stems(fold_term(term));
  std::vector<std::string> moved;
  for (std::size_t i = 0; i < std::min(a.size(), b.size()); ++i) {
    if (a[i] != b[i]) moved.push_back(a[i]);
  }
  return moved.size() == 2 && has_opposites(a) && has_opposites(b);
}

bool is_other_word(std::string_view word, std::string_view stem, std::string_view known) {
  if (is_unlikely_exchange(stem, known)) return true;
  // Medicine forms more words of these parts than any dictionary lists.
  constexpr std::string_view parts[] = {"ostom otom",    "ureter urethr uretr", "arter arthr artr",
                                        "cyst cyt",      "phag phas plas plak", "fagi fasi",
                                        "ileo ilio",     "inter intra infra",   "macro micro",
                                        "perine perone", "dural mural"};
  for (const std::string_view group : parts) {
    const std::vector<std::string_view> all = split_term(group);
    const auto part_in = [&all](std::string_view text) {
      return std::ranges::find_if(all, [text](auto part) { return text.find(part) != text.npos; });
    };
    if (part_in(stem) != part_in(known) && std::max(part_in(stem), part_in(known)) != all.end())
      return true;
  }
  constexpr std::uint32_t real = privacy::word_english | privacy::word_safe | privacy::word_drug;
  return common_spelling(stem) != common_spelling(known) &&
         (privacy::Lexicon::instance().classes(word) & real) != 0;
}

}  // namespace hippocrypt::task
