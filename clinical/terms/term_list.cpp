#include "clinical/terms/term_list.hpp"

#include <bit>
#include <numeric>

#include "clinical/terms/term_words.hpp"
#include "task/config/assertions.hpp"
#include "task/notes/sentence_marks.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::task {
namespace {

// In a list that is all in capitals, "GOUT" is no abbreviation.
constexpr std::size_t most_abbreviated_letters = 5, most_in_list_of_capitals = 3;

std::uint64_t extended_key(std::uint64_t key, std::uint64_t token) {
  return (std::rotl(key, 23) ^ token) * 0x9E3779B97F4A7C15;
}

// Heads that read notes by these rules, or by newer ones, find their terms by the second rules.
constexpr std::uint32_t structure_of_second_rules = 3;

// Holds mentions, of which those of one kind never overlap.
class PlacedMentions {
 public:
  // With `may_widen`, the mention replaces those that are only a part of it.
  void add(notes::Mention mention, bool may_widen = false) {
    const notes::TextPlace place = mention.span();
    auto& own = by_end_[std::string{bare_kind(mention.kind)}];
    const auto first = own.upper_bound(place.begin);
    auto last = first;
    for (; last != own.end() && last->second.span().begin < place.end; ++last) {
      const notes::TextPlace other = last->second.span();
      if (!may_widen || other == place || other.begin < place.begin || other.end > place.end)
        return;
    }
    own.erase(first, last);
    own.emplace(place.end, std::move(mention));
  }

  std::vector<notes::Mention> in_order() const {
    std::vector<notes::Mention> all;
    for (const auto& own : by_end_) {
      for (const auto& one : own.second) all.push_back(one.second);
    }
    std::ranges::stable_sort(all, {}, [](const notes::Mention& one) { return one.span().begin; });
    return all;
  }

 private:
  std::map<std::string, std::map<std::size_t, notes::Mention>> by_end_;
};

}  // namespace

// Searches one text. Each token begins a walk that is no longer than the longest term.
class TermList::Search {
 public:
  Search(const TermRules& rules, std::string_view text, std::vector<notes::Sentence>& sentences)
      : rules_{rules}, text_{text}, tokens_{rules.tokens_of(text)}, sentences_{sentences} {}

  std::vector<notes::Mention> matches(const TermList& list) {
    std::vector<notes::Mention> found;
    for (std::size_t at = 0; at < tokens_.size();) {
      prefetch(at + 8, [&](std::uint64_t key) { return &list.starts_[key >> list.shift_]; });
      prefetch(at + 4, [&](std::uint64_t key) {
        return list.entries_.data() + list.starts_[key >> list.shift_];
      });
      const bool may_begin = tokens_[at].gap != TokenGap::none && !follows_negation(at);
      at = may_begin ? add_longest(list, at, found) : at + 1;
    }
    return found;
  }

  // Adds every place of the abbreviations that the text defines for the mentions.
  void add_abbreviations(PlacedMentions& mentions) {
    TermList defined{first_term_rules()};  // By these rules, an abbreviation always keeps its case.
    std::map<std::string, notes::Mention> meanings;
    for (notes::Mention& mention : mentions.in_order()) {
      std::string_view letters = rules_.abbreviation_of(text_, mention.span());
      if (letters.ends_with('s') && is_upper(letters[letters.size() - 2])) letters.remove_suffix(1);
      if (!letters.empty() && meanings.emplace(letters, std::move(mention)).second)
        defined.add("", letters, true);
    }
    if (meanings.empty()) return;
    defined.finish();
    for (notes::Mention& place : matches(defined)) {
      notes::Mention mention = meanings.at(place.term);
      if (mention.term.empty()) mention.term = mention.value;
      mention.value = std::move(place.value);
      mention.place = place.place;
      mentions.add(std::move(mention));
    }
  }

 private:
  // A large list exceeds the processor's caches, so the first steps of later walks are loaded
  // early.
  // GCC removes the call unless it is inlined.
  [[gnu::always_inline]] void prefetch(std::size_t first, const auto& address_of) const {
    std::uint64_t key = 0;
    for (std::size_t at = first; at < std::min(first + 3, tokens_.size()); ++at)
      __builtin_prefetch(address_of(key = extended_key(key, tokens_[at].key)));
  }

  // Returns whether a sentence or a cell of a table ends before the token.
  bool is_parted(std::size_t at) {
    if (tokens_[at].gap != TokenGap::wide) return false;
    const notes::TextPlace before = tokens_[at - 1].place, word = tokens_[at].place;
    const std::string_view gap = text_at(text_, {before.end, word.begin});
    if (gap.find_first_of("\r\n") == gap.npos) return notes::begins_cell(text_, before, word);
    // A short line counts as an item, unless a term continues in lower case on the next one.
    if (is_lower(text_[word.begin]) && std::ranges::count(gap, '\n') == 1) return false;
    if (sentences_.empty()) sentences_ = notes::find_structure(text_);
    const auto own = std::ranges::upper_bound(sentences_, before.begin, {},
                                              [](const auto& one) { return one.place.end; });
    return own == sentences_.end() || own->place.end < word.end;
  }

  bool follows_negation(std::size_t at) {
    if (at == 0 || !rules_.is_negating(tokens_[at - 1])) return false;
    if (!rules_.ends_negation_with_sentence) return true;
    const std::string_view gap =
        text_at(text_, {tokens_[at - 1].place.end, tokens_[at].place.begin});
    // A dash is a hyphen before the end of the line, and begins an item of a list behind it.
    const std::size_t dash = gap.find_first_not_of(" \t\r\n");
    return dash == gap.npos ? !is_parted(at) : dash < gap.find_first_of("\r\n");
  }

  // Returns the token behind the longest match that begins at `first`, or else the next one.
  std::size_t add_longest(const TermList& list, std::size_t first,
                          std::vector<notes::Mention>& found) {
    const auto gap_at = [this](std::size_t at) {
      return at < tokens_.size() ? tokens_[at].gap : TokenGap::plain;
    };
    std::size_t end = first + 1;
    std::span<const Entry> longest;
    std::uint64_t key = 0;
    notes::TextPlace place{tokens_[first].place.begin, 0};
    for (std::size_t at = first; at < tokens_.size(); ++at) {
      std::uint64_t next = extended_key(key, tokens_[at].key);
      const std::size_t begin = at;
      if (gap_at(at + 1) == TokenGap::divided) {
        const auto word = text_at(text_, {tokens_[at].place.begin, tokens_[at + 1].place.end});
        const std::uint64_t joined = extended_key(key, key_of_letters(word));
        if (!list.entries_with(joined).empty()) std::tie(next, at) = std::pair{joined, at + 1};
      }
      const std::span<const Entry> entries = list.entries_with(key = next);
      if (entries.empty() || (begin > first && is_parted(begin))) break;
      const auto written = text_at(text_, {place.begin, tokens_[at].place.end});
      const auto fits = [&](const Entry& one) { return list.fits_case(one.term, written); };
      if (gap_at(at + 1) == TokenGap::none || std::ranges::none_of(entries, fits)) continue;
      if (!rules_.keeps_meaning(text_, std::span{tokens_}.subspan(first, at + 1 - first))) continue;
      longest = entries;
      end = at + 1;
    }
    place.end = tokens_[end - 1].place.end;
    for (std::size_t kind = SIZE_MAX; const Entry& one : longest) {
      if (!list.fits_case(one.term, text_at(text_, place))) continue;
      if (std::exchange(kind, list.terms_[one.term].kind) == list.terms_[one.term].kind) continue;
      found.push_back({.kind = list.task_.kinds[kind],
                       .value = notes::single_spaced(text_at(text_, place)),
                       .place = place,
                       .found_by = found_by_list,
                       .term = std::string{list.texts_.view().text(one.term)}});
    }
    return end;
  }

  const TermRules& rules_;
  std::string_view text_;
  std::vector<TextToken> tokens_;
  std::vector<notes::Sentence>& sentences_;
};

std::shared_ptr<const TermList> TermList::of(const TaskConfig& task) {
  if (task.terms->empty()) return nullptr;
  auto list = std::make_shared<TermList>(task);
  list->finish();
  return list;
}

TermList::TermList(const TaskConfig& task) : TermList{} {
  const bool is_older = !task.terms->empty() && task.structure < structure_of_second_rules;
  if (!task.terms->empty()) rules_ = is_older ? &first_term_rules() : &second_term_rules();
  std::map<std::string_view, std::vector<std::size_t>> words;
  for (std::string_view entry : *task.terms) {
    const std::string_view kind = cut_at(entry, '=');
    add(kind, entry);
    if (!is_older) words[kind].push_back(notes::count_words(entry));
  }
  for (auto& [kind, counts] : words) trust_.emplace(kind, HeadTrust::for_terms(std::move(counts)));
}

void TermList::add(std::string_view kind, std::string_view term, bool keeps_case) {
  term = term.substr(0, term.find_last_not_of(" .,;:") + 1);
  const std::vector<TextToken> tokens = rules_->tokens_of(term);
  if (tokens.empty()) return;
  for (std::uint64_t key = 0; const TextToken& token : tokens)
    entries_.push_back({key = extended_key(key, token.key), no_term});
  entries_.back().term = static_cast<std::uint32_t>(terms_.size());
  const auto known = std::ranges::find(task_.kinds, kind);
  const auto number = static_cast<std::uint16_t>(known - task_.kinds.begin());
  if (known == task_.kinds.end()) task_.kinds.emplace_back(kind);
  const auto letters = static_cast<std::size_t>(std::ranges::count_if(term, is_letter));
  const auto capitals = static_cast<std::size_t>(std::ranges::count_if(term, is_upper));
  keeps_case |=
      letters <= most_abbreviated_letters && capitals >= std::min<std::size_t>(2, letters);
  terms_.push_back({number, static_cast<std::uint8_t>(keeps_case ? letters : 0)});
  has_lower_case_ |= capitals < letters || kind.empty();
  texts_.add(term);
}

void TermList::finish() {
  for (Term& term : terms_) {
    if (!has_lower_case_ && term.capitals > most_in_list_of_capitals) term.capitals = 0;
  }
  // Of the terms that match the same texts, the shortest stays, whatever their order in the list.
  const auto rank = [this](const Entry& entry) {
    if (entry.term == no_term) return std::tuple{SIZE_MAX, 0, std::size_t{0}, std::string_view{}};
    const std::string_view text = texts_.view().text(entry.term);
    const Term& term = terms_[entry.term];
    return std::tuple{std::size_t{term.kind}, -term.capitals, text.size(), text};
  };
  std::ranges::sort(entries_, [&](const Entry& a, const Entry& b) {
    return a.key != b.key ? a.key < b.key : rank(a) < rank(b);
  });
  const auto is_repeat = [&](const Entry& a, const Entry& b) {
    if (a.key != b.key || b.term == no_term) return a.key == b.key;
    return rank(a) == rank(b) ||
           (terms_[a.term].kind == terms_[b.term].kind && terms_[a.term].capitals == 0);
  };
  entries_.erase(std::unique(entries_.begin(), entries_.end(), is_repeat), entries_.end());
  entries_.shrink_to_fit();
  shift_ = std::countl_zero(std::uint64_t{entries_.size() + 1});
  starts_.assign((UINT64_MAX >> shift_) + 2, 0);
  for (const Entry& entry : entries_) ++starts_[(entry.key >> shift_) + 1];
  std::partial_sum(starts_.begin(), starts_.end(), starts_.begin());
}

std::span<const TermList::Entry> TermList::entries_with(std::uint64_t key) const {
  const std::span near{entries_.data() + starts_[key >> shift_],
                       entries_.data() + starts_[(key >> shift_) + 1]};
  return {std::ranges::lower_bound(near, key, {}, &Entry::key),
          std::ranges::upper_bound(near, key, {}, &Entry::key)};
}

bool TermList::fits_case(std::uint32_t term, std::string_view written) const {
  if (term == no_term || terms_[term].capitals == 0) return term != no_term;
  return rules_->fits_case(texts_.view().text(term), written);
}

bool TermList::remove(std::string_view text) {
  std::uint64_t key = 0;
  for (const TextToken& token : rules_->tokens_of(text)) key = extended_key(key, token.key);
  bool has_any = false;
  for (const Entry& entry : entries_with(key)) {
    if (!fits_case(entry.term, text)) continue;
    entries_[static_cast<std::size_t>(&entry - entries_.data())].term = no_term;
    has_any = true;
  }
  return has_any;
}

std::size_t TermList::size() const {
  return entries_.size() -
         static_cast<std::size_t>(std::ranges::count(entries_, no_term, &Entry::term));
}

std::vector<std::string> TermList::entries() const {
  std::vector<std::string> all;
  for (const Entry& entry : entries_) {
    if (entry.term == no_term) continue;
    all.push_back(task_.kinds[terms_[entry.term].kind] + '=' +
                  notes::single_spaced(texts_.view().text(entry.term)));
  }
  std::ranges::sort(all);
  return all;
}

std::string TermList::digest() const {
  auto sum = static_cast<std::uint64_t>(rules_->version - 1);
  for (const Entry& entry : entries_) {
    if (entry.term == no_term) continue;
    sum += extended_key(spelling_hash(task_.kinds[terms_[entry.term].kind]),
                        spelling_hash(texts_.view().text(entry.term)));
  }
  return std::to_string(sum);
}

std::vector<notes::Mention> TermList::find(std::string_view text,
                                           std::vector<notes::Sentence>& sentences,
                                           std::vector<notes::Mention> of_head,
                                           double least) const {
  Search search{*rules_, text, sentences};
  PlacedMentions all;
  for (notes::Mention& match : search.matches(*this)) all.add(std::move(match));
  search.add_abbreviations(all);
  for (notes::Mention& mention : of_head) {
    mention.found_by = found_by_model;
    const auto learned = trust_.find(bare_kind(mention.kind));
    const HeadTrust trust = learned == trust_.end() ? HeadTrust{} : learned->second;
    mention.confidence = trust.confidence_of(mention.confidence);
    if (mention.confidence >= least) all.add(mention, trust.may_widen);
  }
  if (!of_head.empty()) search.add_abbreviations(all);
  for (notes::Mention& mention : of_head) all.add(std::move(mention));
  return all.in_order();
}

}  // namespace hippocrypt::task
