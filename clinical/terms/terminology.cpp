#include "clinical/terms/terminology.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "clinical/terms/index_cache.hpp"
#include "clinical/terms/term_search.hpp"
#include "clinical/terms/term_words.hpp"
#include "task/notes/reading/fields.hpp"

namespace hippocrypt::task {
namespace {

std::set<std::string> distinct_names(const FlatLists<char>& names) {
  std::set<std::string> distinct;
  for (std::size_t i = 0; i < names.size(); ++i) distinct.emplace(names.text(i));
  distinct.erase("");
  return distinct;
}

std::string list_group_names(const FlatLists<char>& names) {
  const std::set<std::string> distinct = distinct_names(names);
  return notes::list_names(std::vector<std::string>{distinct.begin(), distinct.end()}, 60);
}

// Marks the groups with this name, and returns whether there is one. Until then, `marks` is empty.
bool mark_groups(const FlatLists<char>& names, const std::string& name, std::vector<bool>& marks) {
  bool is_found = false;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (name.empty() || lower(names.text(i)) != lower(name)) continue;
    marks.resize(names.size());
    marks[i] = is_found = true;
  }
  return is_found;
}

}  // namespace

Result<Terminology> Terminology::open(const std::filesystem::path& table,
                                      const std::filesystem::path& cache, bool is_list,
                                      const std::string& encoding) {
  Terminology opened;
  HIPPOCRYPT_TRY(opened.index_, open_term_index(table, cache, is_list, encoding, opened.warnings_));
  HIPPOCRYPT_CHECK(opened.index_ != nullptr, "a new index of terms is consistent");
  const FlatLists<char>& stored = opened.index_->warnings;
  for (std::size_t i = 0; i < stored.size(); ++i)
    opened.warnings_.push_back(fmt::format("{}: {}", table.string(), stored.text(i)));
  return opened;
}

Result<CodeFilter> Terminology::filter(const std::vector<std::string>& names) const {
  if (names.empty()) return CodeFilter{};
  std::vector<bool> domains, vocabularies;
  bool needs_standard = false;
  for (const std::string& name : names) {
    if (mark_groups(index_->domains, name, domains) ||
        mark_groups(index_->vocabularies, name, vocabularies)) {
      continue;
    }
    needs_standard = lower(name) == "standard";
    if (needs_standard) continue;
    return Error{Errc::invalid_config,
                 fmt::format("the terminology has no domain or vocabulary '{}'; choose among its "
                             "domains ({}) and vocabularies ({})",
                             shown(name), list_group_names(index_->domains),
                             list_group_names(index_->vocabularies))};
  }
  CodeFilter allowed;
  for (std::size_t i = 0; i < index_->is_standard.size(); ++i) {
    allowed.groups.push_back((domains.empty() || domains[i]) &&
                             (vocabularies.empty() || vocabularies[i]) &&
                             (!needs_standard || index_->is_standard[i] != 0));
  }
  if (std::count(allowed.groups.begin(), allowed.groups.end(), true) > 0) return allowed;
  return Error{Errc::invalid_config,
               fmt::format("no code of the terminology fits all of {}; leave one of them out",
                           notes::list_names(names))};
}

std::optional<CodeMatch> Terminology::match(std::string_view mention, const CodeFilter& filter,
                                            double threshold,
                                            std::vector<std::string>* rivals) const {
  const TermIndex& index = *index_;
  HIPPOCRYPT_CHECK(filter.groups.empty() || filter.groups.size() == index.is_standard.size(),
                   "a filter belongs to its terminology");
  if (mention.size() > max_term_bytes) return {};
  const auto term = find_term(index, mention, filter.groups);
  if (!term || term->score < threshold || index.codes[term->concept_number].empty()) return {};
  if (rivals != nullptr) *rivals = term->rivals;
  if (!term->rivals.empty()) return {};
  const std::size_t owner = term->concept_number, group = index.concept_groups[owner];
  const std::size_t mapped = index.maps_to[owner];
  const bool is_mapped = index.is_standard[index.concept_groups[mapped]] != 0;
  return CodeMatch{.code = std::string{index.codes.text(owner)},
                   .term = std::string{index.terms.texts.text(term->term)},
                   .score = term->score,
                   .vocabulary = std::string{index.vocabularies.text(group)},
                   .domain = std::string{index.domains.text(group)},
                   .concept_id = index.concept_ids[owner],
                   .standard = index.is_standard[group] != 0,
                   .source_concept_id = index.concept_ids[index.term_concepts[term->term]],
                   .standard_concept_id = is_mapped ? index.concept_ids[mapped] : 0};
}

bool Terminology::has_code(std::string_view code) const {
  for (std::size_t i = 0; i < index_->codes.size(); ++i) {
    if (index_->codes.text(i) == code) return true;
  }
  return false;
}

std::vector<std::string> Terminology::terms_of(std::string_view code,
                                               const CodeFilter& filter) const {
  std::vector<std::string> terms;
  for (std::uint32_t i = 0; i < term_count(); ++i) {
    const auto own = concept_of_term(*index_, i, filter.groups);
    if (own && index_->codes.text(*own) == code) terms.emplace_back(index_->terms.texts.text(i));
  }
  return terms;
}

void Terminology::for_each_term(const CodeFilter& filter,
                                const std::function<void(const ListedTerm&)>& take) const {
  for (std::uint32_t i = 0; i < term_count(); ++i) {
    const auto own = concept_of_term(*index_, i, filter.groups);
    if (!own) continue;
    const std::size_t group = index_->concept_groups[*own];
    take({index_->terms.texts.text(i), index_->domains.text(group),
          index_->vocabularies.text(group)});
  }
}

bool Terminology::has_vocabulary(const std::string& name) const {
  return distinct_names(index_->vocabularies).contains(name);
}

bool Terminology::has_codes() const { return !index_->codes.values.empty(); }

std::set<std::string> Terminology::domains() const { return distinct_names(index_->domains); }

bool Terminology::has_concept_ids() const {
  return std::ranges::any_of(index_->concept_ids, [](std::int32_t id) { return id != 0; });
}

std::size_t Terminology::term_count() const { return index_->terms.keys.size(); }

std::string Terminology::digest() const { return to_hex(index_->digest); }

}  // namespace hippocrypt::task
