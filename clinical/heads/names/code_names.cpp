#include "clinical/heads/names/code_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "clinical/terms/term_stems.hpp"
#include "clinical/terms/term_words.hpp"
#include "task/config/label_fields.hpp"
#include "task/notes/pattern_places.hpp"

namespace hippocrypt::task {
namespace {

constexpr std::size_t category_size = 3;

/// Says whether the beginning of a code is the code of its parent.
enum class Hierarchy : std::uint8_t { none, possible, certain };

Hierarchy hierarchy_of(std::string_view code, std::string_view vocabulary) {
  constexpr std::size_t longest_number = 6, longest_code = 7;
  static const RE2 nested{"(?i)^(icd|cie|cim|atc|ops|opcs)"};
  static const RE2 flat{"(?i)snomed|loinc|me?sh|rxnorm|cpt|hcpcs|nci|umls|hpo|meddra|omim"};
  if (notes::has_match(vocabulary, nested)) return Hierarchy::certain;
  if (notes::has_match(vocabulary, flat) || code.find_first_of(":_") != code.npos)
    return Hierarchy::none;
  if (code.find_first_of("./") != code.npos) return Hierarchy::certain;
  const bool is_short = code.size() <= (is_digit(code.front()) ? longest_number : longest_code);
  return is_short && code.find('-') == code.npos ? Hierarchy::possible : Hierarchy::none;
}

/// Holds the terms that one vocabulary has for one label.
struct LabelTerms {
  std::vector<std::string_view> own, below, possibly_below;

  /// 13240 may be a serial number, so it lies below 1324 only if their terms have a common word.
  std::vector<std::string_view> all() const {
    std::set<std::string> stems;
    for (const std::string_view term : own) {
      for (std::string& stem : term_stems(fold_term(term))) stems.insert(std::move(stem));
    }
    std::vector<std::string_view> terms = own;
    terms.insert(terms.end(), below.begin(), below.end());
    const auto is_known = [&stems](const std::string& stem) { return stems.contains(stem); };
    for (const std::string_view term : possibly_below) {
      if (own.empty() || std::ranges::any_of(term_stems(fold_term(term)), is_known))
        terms.push_back(term);
    }
    return terms;
  }
};

using TermsByVocabulary = std::map<std::string_view, LabelTerms>;

class LabelCodes {
 public:
  explicit LabelCodes(const TaskConfig& task) : terms(task.labels.size()) {
    for (const LabelField& field : label_fields(task)) {
      for (std::size_t i = field.first; i < field.first + field.size; ++i) {
        by_code_.emplace(code_key(field.value_of(task.labels[i])), i);
        by_number_.emplace(label_key(field.value_of(task.labels[i])), i);
      }
    }
  }

  /// Gives the term to the labels with its code, or else to the nearest ones above it.
  void add(std::string_view code, std::string_view vocabulary, std::string_view term) {
    const auto give = [&](const Labels& labels, const std::string& key, auto list) {
      const auto [first, last] = labels.equal_range(key);
      for (auto at = first; at != last; ++at) (terms[at->second][vocabulary].*list).push_back(term);
      return first != last;
    };
    if (give(by_code_, code_key(code), &LabelTerms::own) ||
        give(by_number_, label_key(code), &LabelTerms::own))
      return;
    const Hierarchy hierarchy = hierarchy_of(code, vocabulary);
    const auto list =
        hierarchy == Hierarchy::certain ? &LabelTerms::below : &LabelTerms::possibly_below;
    while (hierarchy != Hierarchy::none && code.size() > category_size) {
      code.remove_suffix(1);
      if (give(by_code_, code_key(code), list)) return;
    }
  }

  std::vector<TermsByVocabulary> terms;  ///< for each label

 private:
  using Labels = std::multimap<std::string, std::size_t>;
  Labels by_code_, by_number_;  // A spreadsheet may have added or removed ".0".
};

/// Returns the vocabulary that names more of the labels than any other, and all of them by longer
/// codes, as ICD-O names 8140 by 8140/3. Another vocabulary has such a label's code only by chance.
std::optional<std::string_view> vocabulary_of_shortened(std::span<const TermsByVocabulary> terms) {
  std::map<std::string_view, std::size_t> named;
  std::set<std::string_view> exact;
  for (const TermsByVocabulary& of_label : terms) {
    for (const auto& [vocabulary, own] : of_label) {
      ++named[vocabulary];
      if (!own.own.empty()) exact.insert(vocabulary);
    }
  }
  const auto count = [](const auto& entry) { return entry.second; };
  const auto best = std::ranges::max_element(named, {}, count);
  if (best == named.end() || exact.contains(best->first) ||
      std::ranges::count(named, best->second, count) > 1)
    return {};
  return best->first;
}

void name_field(const TaskConfig& task, const LabelField& field,
                std::span<const TermsByVocabulary> terms, CodeNames& found) {
  std::map<std::string_view, std::size_t> labels_in;
  for (const TermsByVocabulary& of_label : terms) {
    for (const auto& [vocabulary, own] : of_label)
      labels_in[vocabulary] += own.own.empty() ? 1U : 2U;
  }
  const std::optional<std::string_view> shortened = vocabulary_of_shortened(terms);
  const auto has_code = [&](const auto& entry) {
    return !entry.second.own.empty() || entry.first == shortened;
  };
  const auto merit = [&](const auto& entry) {
    return std::tuple{entry.first == shortened, has_code(entry), labels_in.at(entry.first)};
  };
  bool has_warned = false;
  for (std::size_t i = 0; i < terms.size(); ++i) {
    if (terms[i].empty()) continue;
    const auto& [vocabulary, best] = *std::ranges::max_element(terms[i], {}, merit);
    for (const std::string_view term : best.all()) found.names.emplace_back(field.first + i, term);
    if (std::ranges::count_if(terms[i], has_code) < 2 || std::exchange(has_warned, true)) continue;
    found.warnings.push_back(fmt::format(
        "several vocabularies or versions have codes such as '{}', which gets the names of {}; if "
        "that is wrong, keep only the right one's rows",
        shown(task.labels[field.first + i]), shown(vocabulary)));
  }
}

}  // namespace

std::string code_key(std::string_view code) {
  std::string key = lower(without_outer_spaces(code));
  if (key.find('.') < category_size) return label_key(code);
  std::erase(key, '.');
  return key;
}

CodeNames names_of_codes(const TermIndex& index, const TaskConfig& task) {
  LabelCodes labels{task};
  for (std::size_t term = 0; term < index.terms.texts.size(); ++term) {
    const std::uint32_t owner = index.term_concepts[term];
    labels.add(index.codes.text(owner), index.vocabularies.text(index.concept_groups[owner]),
               index.terms.texts.text(term));
  }
  CodeNames found;
  for (const LabelField& field : label_fields(task))
    name_field(task, field, field.of(labels.terms), found);
  return found;
}

}  // namespace hippocrypt::task
