#include "clinical/terms/term_search.hpp"

#include <algorithm>
#include <bit>
#include <map>

#include "base/text.hpp"
#include "clinical/terms/term_meaning.hpp"
#include "clinical/terms/term_stems.hpp"
#include "clinical/terms/term_words.hpp"

namespace hippocrypt::task {
namespace {

// These were chosen on a development split.
constexpr std::size_t least_examples = 3;
constexpr double least_agreement = 0.75;
constexpr double variant_score = 0.99, respelled_score = 0.9;
// These bound the work.
constexpr std::size_t most_partial_stems = 12, most_subsets = 100, most_read_terms = 300;
constexpr std::size_t most_examples = 24, most_compared_terms = 40, most_bracketed_terms = 2000;

using TermNumbers = std::span<const std::uint32_t>;

struct MentionStem {
  std::uint64_t key = 0;
  std::size_t size = 0;
  TermNumbers terms = {};  // that have it; none if the table does not know it
  bool is_negated = false;
  std::optional<bool> keeps_codes = {};  // found when it is first needed
};

TermNumbers first_terms(TermNumbers terms, std::size_t most) {
  return terms.first(std::min(terms.size(), most));
}

// "ER+ PR-" and "ER- PR+" have the same words, and so have "T1N2" and "T2N1".
bool differ_only_in_values(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  return a != b && std::ranges::equal(a, b, [](const std::string& x, const std::string& y) {
           return x == y || (!is_letter(x[0]) && !is_letter(y[0]));
         });
}

// Says whether a concept is standard, whether it has the mention's own spelling, and its weight.
using Merit = std::tuple<bool, bool, std::uint32_t>;
using Candidates = std::map<std::string_view, std::pair<Merit, FoundTerm>>;  // by their codes

// In ICD-10 and in ICD-O's topography, a code is the heading of those that begin with it.
bool has_icd_form(std::string_view code) {
  return code.size() >= 3 && is_letter(code[0]) && is_digit(code[1]) && is_digit(code[2]) &&
         (code.size() <= 6 || code[3] == '.');
}

// A heading cannot be reported, so it gives way to the one code below it that has the same words,
// as C50 "Breast" does to C50.9 "Breast, NOS".
void replace_headings(Candidates& candidates) {
  for (auto one = candidates.begin(); one != candidates.end();) {
    const auto next = std::next(one);
    auto last = next;
    while (last != candidates.end() && last->first.starts_with(one->first)) ++last;
    if (last != next && has_icd_form(one->first) &&
        std::prev(last)->first.starts_with(next->first)) {
      next->second.first = std::max(next->second.first, one->second.first);
      candidates.erase(one);
    }
    one = next;
  }
}

class TermSearch {
 public:
  TermSearch(const TermIndex& index, std::string_view mention, const std::vector<bool>& groups)
      : index_{index},
        groups_{groups},
        mention_{mention},
        folded_{fold_term(mention)},
        words_{term_stems(folded_)} {
    for (std::string& word : words_) {
      if (terms_with(word).empty()) respell(word);
      stems_.push_back({stem_key(word), word.size() + 1, terms_with(word), is_negated_stem(word)});
    }
  }

  std::optional<FoundTerm> run() {
    if (stems_.empty()) return {};
    std::uint64_t key = 0;
    for (const MentionStem& stem : stems_) key += stem.key;
    std::optional<FoundTerm> found = best_with_key(key, true);
    if (!found) found = best_of(terms_with_optional_words(), true);
    if (!found) return stems_.size() <= most_partial_stems ? best_part() : std::nullopt;
    const std::string term = fold_term(index_.terms.texts.text(found->term));
    if (std::ranges::is_permutation(split_term(term), split_term(folded_))) found->score = 1;
    return found;
  }

 private:
  TermNumbers terms_with(std::string_view stem) const {
    const auto keys = index_.words.keys;
    const auto at = std::ranges::lower_bound(keys, stem_key(stem));
    const auto number = static_cast<std::size_t>(at - keys.begin());
    const bool is_known =
        at != keys.end() && *at == stem_key(stem) && index_.words.texts.text(number) == stem;
    return is_known ? index_.postings[number] : TermNumbers{};
  }

  // A word that could be two of the table's stays as it is.
  void respell(std::string& word) {
    std::string known;
    for (std::string& other : respellings(word)) {
      if (other == known || terms_with(other).empty()) continue;
      if (!known.empty()) return;
      known = std::move(other);
    }
    if (known.empty()) return;
    for (const std::string_view written : split_term(folded_)) {
      if (term_stems(written).front() == word && is_other_word(written, word, known)) return;
    }
    word = std::move(known);
    most_score_ = respelled_score;
  }

  std::string_view code_of(const FoundTerm& found) const {
    return found.rivals.empty() ? index_.codes.text(found.concept_number) : std::string_view{};
  }

  std::uint32_t first_term_from(std::uint64_t key) const {
    const auto keys = index_.terms.keys;
    return static_cast<std::uint32_t>(std::ranges::lower_bound(keys, key) - keys.begin());
  }

  // Returns the terms that have all of the mention's stems, and others only in brackets.
  std::vector<std::uint32_t> terms_with_optional_words() const {
    const auto count = [](const MentionStem& stem) { return stem.terms.size(); };
    const auto is_mentioned = [this](const std::string& stem) {
      return std::ranges::count(words_, stem) > 0;
    };
    std::vector<std::uint32_t> terms;
    for (const std::uint32_t term :
         first_terms(std::ranges::min(stems_, {}, count).terms, most_bracketed_terms)) {
      const auto has_it = [term](const MentionStem& stem) {
        return std::ranges::binary_search(stem.terms, term);
      };
      const std::string_view text = index_.terms.texts.text(term);
      if (text.find_first_of("([") == text.npos || !std::ranges::all_of(stems_, has_it)) continue;
      const auto needed = term_stems(fold_term(without_optional_words(text)));
      if (!needed.empty() && needed.size() < words_.size() &&
          std::ranges::all_of(needed, is_mentioned))
        terms.push_back(term);
    }
    return terms;
  }

  std::optional<FoundTerm> best_with_key(std::uint64_t key, bool is_whole = false) const {
    const auto keys = index_.terms.keys;
    const std::uint32_t first = first_term_from(key);
    std::vector<std::uint32_t> terms;
    for (auto i = first; i < keys.size() && keys[i] == key && i < first + most_read_terms; ++i)
      terms.push_back(i);
    return best_of(terms, is_whole);
  }

  // A standard concept wins, then the mention's own spelling, and then the greater weight.
  std::optional<FoundTerm> best_of(TermNumbers terms, bool is_whole) const {
    Candidates by_code;
    for (const std::uint32_t i : terms) {
      const auto own = concept_of_term(index_, i, groups_);
      const std::string term = own && is_whole ? fold_term(index_.terms.texts.text(i)) : "";
      if (!own || (is_whole && differ_only_in_values(term_stems(term), words_))) continue;
      if (is_whole && term != folded_ && reverses_meaning(mention_, index_.terms.texts.text(i)))
        continue;
      auto& [merit, found] =
          by_code.try_emplace(index_.codes.text(*own), Merit{}, FoundTerm{i, *own, most_score_})
              .first->second;
      auto& [is_standard, is_same, weight] = merit;
      is_standard = index_.is_standard[index_.concept_groups[*own]] != 0;
      if (term == folded_ && !std::exchange(is_same, true)) found.term = i;
      weight += index_.term_weights[i];
    }
    replace_headings(by_code);
    const auto best =
        std::ranges::max_element(by_code, {}, [](const auto& e) { return e.second.first; });
    if (best == by_code.end()) return {};
    FoundTerm found = best->second.second;
    for (const auto& [code, entry] : by_code) {
      if (entry.first == best->second.first) found.rivals.emplace_back(code);
    }
    if (found.rivals.size() == 1) found.rivals.clear();
    return found;
  }

  // Returns, for each stem of `part`, its terms that have one stem more than `part`. The shortest
  // list is first.
  std::vector<TermNumbers> longer_terms(unsigned part) const {
    const auto size = static_cast<std::uint64_t>(std::popcount(part)) + 1;
    const std::uint32_t first = first_term_from(size << key_size_shift),
                        end = first_term_from((size + 1) << key_size_shift);
    std::vector<TermNumbers> lists;
    for (std::size_t s = 0; s < stems_.size(); ++s) {
      const TermNumbers all = stems_[s].terms;
      if ((part >> s & 1U) != 0)
        lists.emplace_back(std::ranges::lower_bound(all, first),
                           std::ranges::lower_bound(all, end));
    }
    std::ranges::sort(lists, {}, &TermNumbers::size);
    return lists;
  }

  // Reads the terms that add one stem to `part`. Returns the part's own term if most of them have
  // its code, or, without one, the first of them if all have the same code.
  std::optional<FoundTerm> term_despite_any_word(unsigned part,
                                                 std::optional<FoundTerm> own) const {
    const double tolerance = own ? 1 - least_agreement : 0;
    const std::vector<TermNumbers> lists = longer_terms(part);
    std::size_t examples = 0, others = 0;
    std::uint64_t last = 0;
    for (const std::uint32_t term : first_terms(lists.front(), most_read_terms)) {
      const auto has_it = [term](TermNumbers all) { return std::ranges::binary_search(all, term); };
      if (!std::all_of(lists.begin() + 1, lists.end(), has_it)) continue;
      if (std::exchange(last, index_.terms.keys[term]) == index_.terms.keys[term]) continue;
      const std::optional<FoundTerm> example = best_with_key(last);
      if (!example) continue;
      if (!own) own = example;
      others += code_of(*example) == code_of(*own) ? 0U : 1U;
      if (++examples == most_examples || static_cast<double>(others) > tolerance * most_examples)
        break;
    }
    const bool agree = examples - others >= least_examples &&
                       static_cast<double>(others) <= tolerance * static_cast<double>(examples);
    return agree ? own : std::nullopt;
  }

  std::string_view code_of_term(std::uint32_t term) const {
    return index_.codes.text(index_.term_concepts[term]);
  }

  TermNumbers terms_of_code(std::string_view code) const {
    const auto hash_of = [this](std::uint32_t term) { return spelling_hash(code_of_term(term)); };
    const TermNumbers all = index_.terms_by_code;
    const auto first = std::ranges::lower_bound(all, spelling_hash(code), {}, hash_of);
    const auto is_other = [&](std::uint32_t term) { return code_of_term(term) != code; };
    return {first, std::find_if(first, all.end(), is_other)};
  }

  // Returns whether the stem changes the code of fewer terms than it leaves alone.
  bool keeps_codes(MentionStem& stem) const {
    if (stem.keeps_codes) return *stem.keeps_codes;
    int agreement = 0;
    for (const std::uint32_t term : first_terms(stem.terms, most_compared_terms)) {
      const auto without = best_with_key(index_.terms.keys[term] - stem.key);
      if (without) agreement += code_of(*without) == code_of_term(term) ? 1 : -1;
    }
    return stem.keeps_codes.emplace(agreement > 0 && !stem.is_negated);
  }

  // Takes a part of the mention, and the term that has just these stems, if any. Each other stem
  // must be in a term of the same code, keep codes, or be unknown where no word matters.
  std::optional<FoundTerm> term_for_part(unsigned part, std::optional<FoundTerm> found) {
    bool has_unknown = false;
    for (const MentionStem& stem : stems_) {
      if (stem.terms.empty() && stem.is_negated) return {};
      has_unknown |= stem.terms.empty();
    }
    if (!found || has_unknown) found = term_despite_any_word(part, std::move(found));
    if (!found || code_of(*found).empty()) return {};
    if (reverses_meaning(mention_, index_.terms.texts.text(found->term))) return {};
    const TermNumbers synonyms = terms_of_code(code_of(*found));
    for (std::size_t s = 0; s < stems_.size(); ++s) {
      MentionStem& stem = stems_[s];
      if ((part >> s & 1U) != 0 || stem.terms.empty()) continue;
      const auto has_stem = [&stem](std::uint32_t term) {
        return std::ranges::binary_search(stem.terms, term);
      };
      if (std::ranges::none_of(synonyms, has_stem) && !keeps_codes(stem)) return {};
    }
    return found;
  }

  // Tries the parts of the mention from the largest on, until one is a term.
  std::optional<FoundTerm> best_part() {
    unsigned known = 0;
    double whole = 0;
    for (std::size_t s = 0; s < stems_.size(); ++s) {
      known |= stems_[s].terms.empty() ? 0 : 1U << s;
      whole += static_cast<double>(stems_[s].size);
    }
    std::vector<std::tuple<int, double, unsigned, std::uint64_t>> parts;
    for (unsigned part = known; part != 0; part = (part - 1) & known) {
      auto& [size, letters, stems, key] = parts.emplace_back(std::popcount(part), 0, part, 0);
      for (std::size_t s = 0; s < stems_.size(); ++s) {
        letters += static_cast<double>((part >> s & 1U) * stems_[s].size);
        key += (part >> s & 1U) * stems_[s].key;
      }
    }
    std::ranges::sort(parts, std::greater{});
    parts.resize(std::min(parts.size(), most_subsets));
    int least_size = 0;
    for (const auto& [size, letters, part, key] : parts) {
      if (size < least_size) break;
      if (size == std::ssize(stems_)) continue;  // A bare mention gets no narrower term.
      const std::optional<FoundTerm> own = best_with_key(key);
      if (own) least_size = size;
      if (!own && size + 2 < std::ssize(stems_)) continue;
      if (std::optional<FoundTerm> found = term_for_part(part, own)) {
        found->score = std::min(most_score_, 2 * letters / (letters + whole));
        return found;
      }
    }
    return {};
  }

  const TermIndex& index_;
  const std::vector<bool>& groups_;
  std::string_view mention_;
  std::string folded_;
  std::vector<std::string> words_;
  std::vector<MentionStem> stems_;
  double most_score_ = variant_score;
};

}  // namespace

std::optional<std::uint32_t> concept_of_term(const TermIndex& index, std::uint32_t term,
                                             const std::vector<bool>& groups) {
  const std::uint32_t own = index.term_concepts[term];
  for (const std::uint32_t number : {index.maps_to[own], own}) {
    if (groups.empty() || groups[index.concept_groups[number]]) return number;
  }
  return {};
}

std::optional<FoundTerm> find_term(const TermIndex& index, std::string_view mention,
                                   const std::vector<bool>& groups) {
  return TermSearch{index, mention, groups}.run();
}

}  // namespace hippocrypt::task
