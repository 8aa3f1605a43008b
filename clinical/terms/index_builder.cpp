#include "clinical/terms/index_builder.hpp"

#include <algorithm>
#include <numeric>

#include "base/text.hpp"
#include "clinical/terms/term_stems.hpp"
#include "clinical/terms/term_words.hpp"

namespace hippocrypt::task {
namespace {

// A code's name outweighs another's synonym, and that a term without its brackets.
constexpr std::uint32_t name_weight = 4, synonym_weight = 2, shortened_weight = 1;

std::vector<std::uint32_t> terms_by_code(std::span<const std::uint32_t> term_concepts,
                                         const FlatLists<char>& codes) {
  std::vector<std::pair<std::uint64_t, std::uint32_t>> hashed;
  hashed.reserve(term_concepts.size());
  for (const std::uint32_t own : term_concepts)
    hashed.emplace_back(spelling_hash(codes.text(own)), hashed.size());
  std::ranges::sort(hashed);
  std::vector<std::uint32_t> terms(hashed.size());
  std::ranges::transform(hashed, terms.begin(), [](const auto& one) { return one.second; });
  return terms;
}

}  // namespace

Status IndexBuilder::check_size() const {
  if (std::max({entries_.size(), concept_ids_.size(), word_numbers_.size()}) <= 30'000'000 &&
      bytes_ <= 2'000'000'000 && groups_.size() <= 60'000) {
    return {};
  }
  return Error{Errc::limit_exceeded,
               "a terminology may have 30 million terms, 2 GB of text, and 60,000 pairs of domain "
               "and vocabulary; keep only the vocabularies that you need"};
}

Result<std::uint32_t> IndexBuilder::add_concept(const ConceptRow& row) {
  const decltype(groups_)::key_type names{row.vocabulary, row.domain, row.is_standard};
  auto group = groups_.find(names);
  if (group == groups_.end()) {
    group = groups_.emplace(names, static_cast<std::uint16_t>(groups_.size())).first;
    vocabularies_.add(row.vocabulary);
    domains_.add(row.domain);
    is_standard_.push_back(row.is_standard);
    bytes_ += row.vocabulary.size() + row.domain.size();
    digest_.add_field(row.vocabulary).add_field(row.domain).add_u64(row.is_standard);
  }
  codes_.add(row.code);
  maps_to_.push_back(static_cast<std::uint32_t>(concept_ids_.size()));
  concept_ids_.push_back(row.id);
  concept_groups_.push_back(group->second);
  bytes_ += row.code.size();
  digest_.add_field(row.code).add_u64(static_cast<std::uint64_t>(row.id)).add_u64(group->second);
  HIPPOCRYPT_TRY_VOID(check_size());
  return static_cast<std::uint32_t>(concept_ids_.size() - 1);
}

Result<bool> IndexBuilder::add_term(std::uint32_t concept_number, std::string_view term,
                                    bool is_synonym) {
  if (term.size() > max_term_bytes) return false;
  const std::string folded = fold_term(term);
  if (std::ranges::none_of(folded, is_alnum)) return false;
  add_entry({.concept_number = concept_number, .weight = is_synonym ? synonym_weight : name_weight},
            term, folded);
  if (const std::string shortened = without_optional_words(term); shortened.size() < term.size())
    add_entry({.concept_number = concept_number, .weight = shortened_weight}, term,
              fold_term(shortened));
  digest_.add_field(term).add_u64(concept_number);
  HIPPOCRYPT_TRY_VOID(check_size());
  return true;
}

void IndexBuilder::add_entry(Entry entry, std::string_view term, std::string_view folded) {
  std::vector<std::uint32_t> words;
  for (std::string& stem : term_stems(folded)) {
    entry.key += stem_key(stem);
    const auto next = static_cast<std::uint32_t>(word_numbers_.size());
    const std::uint32_t number = word_numbers_.try_emplace(std::move(stem), next).first->second;
    if (std::ranges::count(words, number) == 0) words.push_back(number);
  }
  if (words.empty()) return;
  entry.spelling = spelling_hash(folded);
  entry.row = static_cast<std::uint32_t>(entries_.size());
  entries_.push_back(entry);
  row_words_.add(words);
  texts_.add(term);
  bytes_ += std::max(term.size(), folded.size());
}

void IndexBuilder::add_mapping(std::uint32_t from, std::uint32_t to) {
  if (is_standard_[concept_groups_[from]] != 0 || is_standard_[concept_groups_[to]] == 0) return;
  is_mapped_.resize(maps_to_.size());
  maps_to_[from] = is_mapped_[from] && maps_to_[from] != to ? from : to;
  is_mapped_[from] = true;
  digest_.add_u64(from).add_u64(to);
}

// The rows that give one spelling the same code become one term, with the sum of their weights.
void IndexBuilder::merge_entries() {
  const auto identity = [this](const Entry& e) {
    return std::tuple{e.spelling, concept_groups_[e.concept_number],
                      codes_.view().text(e.concept_number)};
  };
  std::ranges::sort(entries_, [&](const Entry& a, const Entry& b) {
    return a.key != b.key ? a.key < b.key
                          : std::pair{identity(a), a.row} < std::pair{identity(b), b.row};
  });
  std::size_t last = 0;
  for (const Entry& entry : std::span{entries_}.subspan(1)) {
    Entry& kept = entries_[last];
    if (entry.key != kept.key || identity(entry) != identity(kept)) {
      entries_[++last] = entry;
    } else if (concept_ids_[entry.concept_number] == 0) {
      // OMOP repeats many names as synonyms, which says nothing about their frequency.
      kept.weight += entry.weight;
    }
  }
  entries_.resize(last + 1);
  std::ranges::sort(entries_, {}, [](const Entry& e) { return std::pair{e.key, e.row}; });
}

// Fills in the words in the order of their keys, and returns the terms of each.
GrowingLists<std::uint32_t> IndexBuilder::index_words(GrowingLists<char>& texts,
                                                      std::vector<std::uint64_t>& keys) {
  std::vector<std::tuple<std::uint64_t, std::string_view, std::uint32_t>> sorted;
  sorted.reserve(word_numbers_.size());
  for (const auto& [word, number] : word_numbers_)
    sorted.emplace_back(stem_key(word), word, number);
  std::ranges::sort(sorted);
  std::vector<std::uint32_t> places(sorted.size()), ends(sorted.size());
  for (const auto& [key, word, number] : sorted) {
    places[number] = static_cast<std::uint32_t>(keys.size());
    texts.add(word);
    keys.push_back(key);
  }
  for (const Entry& entry : entries_) {
    for (const std::uint32_t word : row_words_.view()[entry.row]) ++ends[places[word]];
  }
  std::vector<std::uint32_t> terms(std::accumulate(ends.begin(), ends.end(), std::size_t{0}));
  std::exclusive_scan(ends.begin(), ends.end(), ends.begin(), 0U);
  for (std::uint32_t term = 0; term < entries_.size(); ++term) {
    for (const std::uint32_t word : row_words_.view()[entries_[term].row])
      terms[ends[places[word]]++] = term;
  }
  row_words_ = {};
  return {std::move(ends), std::move(terms)};
}

void IndexBuilder::finish(Bytes& bytes) {
  merge_entries();
  GrowingLists<char> words, terms;
  std::vector<std::uint64_t> word_keys, term_keys;
  const GrowingLists<std::uint32_t> postings = index_words(words, word_keys);
  terms.values.reserve(texts_.values.size());
  std::vector<std::uint32_t> term_concepts, term_weights;
  for (const Entry& entry : entries_) {
    terms.add(texts_.view().text(entry.row));
    term_keys.push_back(entry.key);
    term_concepts.push_back(entry.concept_number);
    term_weights.push_back(entry.weight);
  }
  texts_ = {};
  const std::vector<std::uint32_t> by_code = terms_by_code(term_concepts, codes_.view());
  const Hash256 digest = digest_.finish();
  TermIndex index;
  index.words = {words.view(), word_keys};
  index.terms = {terms.view(), term_keys};
  index.postings = postings.view();
  index.term_concepts = term_concepts;
  index.term_weights = term_weights;
  index.terms_by_code = by_code;
  index.maps_to = maps_to_;
  index.concept_groups = concept_groups_;
  index.codes = codes_.view();
  index.concept_ids = concept_ids_;
  index.vocabularies = vocabularies_.view();
  index.domains = domains_.view();
  index.is_standard = is_standard_;
  index.digest = digest;
  index.warnings = warnings_.view();
  index.serialize(bytes);
}

}  // namespace hippocrypt::task
