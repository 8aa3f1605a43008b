#include "clinical/terms/term_index.hpp"

#include <algorithm>
#include <cstring>

namespace hippocrypt::task {
namespace {

// Each array is stored as its size in bytes, its values, and padding to a multiple of 8.
constexpr std::size_t stored_size(std::size_t bytes) { return 8 + (bytes + 7) / 8 * 8; }

void visit_arrays(auto& index, const auto& visit) {
  const auto arrays = [&](auto&... each) { (visit(each), ...); };
  const auto lists = [&](auto&... each) { (arrays(each.ends, each.values), ...); };
  lists(index.words.texts, index.terms.texts, index.postings, index.codes, index.vocabularies,
        index.domains, index.warnings);
  arrays(index.words.keys, index.terms.keys, index.term_concepts, index.term_weights,
         index.terms_by_code, index.concept_ids, index.maps_to, index.concept_groups,
         index.is_standard, index.digest);
}

bool has_lists(const auto& lists, std::size_t count) {
  return lists.size() == count && std::ranges::is_sorted(lists.ends) &&
         (count == 0 || lists.ends.back() == lists.values.size());
}

bool are_below(const auto& numbers, std::size_t limit) {
  return std::ranges::all_of(numbers, [limit](std::size_t number) { return number < limit; });
}

}  // namespace

void TermIndex::serialize(Bytes& bytes) const {
  std::size_t at = bytes.size(), total = at;
  visit_arrays(*this, [&](auto array) { total += stored_size(array.size_bytes()); });
  bytes.resize(total);
  visit_arrays(*this, [&](auto array) {
    const std::uint64_t size = array.size_bytes();
    std::memcpy(&bytes[at], &size, sizeof size);
    if (size > 0) std::memcpy(&bytes[at + sizeof size], array.data(), size);
    at += stored_size(size);
  });
}

std::shared_ptr<const TermIndex> TermIndex::parse(const SharedBytes& stored, std::size_t start) {
  auto index = std::make_shared<TermIndex>();
  index->stored_ = stored;
  ByteView rest = stored->subspan(start);
  bool fits = true;
  visit_arrays(*index, [&]<class T>(std::span<const T>& array) {
    std::uint64_t size = 0;
    if (rest.size() >= sizeof size) std::memcpy(&size, rest.data(), sizeof size);
    fits = fits && size < rest.size() && stored_size(size) <= rest.size();
    if (!fits) return;
    array = {reinterpret_cast<const T*>(rest.data() + sizeof size), size / sizeof(T)};
    rest = rest.subspan(stored_size(size));
  });
  return fits && index->is_consistent() ? index : nullptr;
}

bool TermIndex::is_consistent() const {
  const std::size_t count = terms.keys.size(), groups = is_standard.size();
  const std::size_t concepts = concept_ids.size();
  const auto has_numbers = [](const auto& numbers, std::size_t size, std::size_t limit) {
    return numbers.size() == size && are_below(numbers, limit);
  };
  return has_lists(words.texts, words.keys.size()) && has_lists(terms.texts, count) &&
         has_lists(postings, words.keys.size()) && are_below(postings.values, count) &&
         has_numbers(term_concepts, count, concepts) && term_weights.size() == count &&
         has_numbers(terms_by_code, count, count) && has_numbers(maps_to, concepts, concepts) &&
         has_numbers(concept_groups, concepts, groups) && has_lists(codes, concept_ids.size()) &&
         has_lists(vocabularies, groups) && has_lists(domains, groups) &&
         has_lists(warnings, warnings.size());
}

}  // namespace hippocrypt::task
