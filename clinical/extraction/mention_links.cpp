#include "clinical/extraction/mention_links.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "base/text.hpp"
#include "task/config/assertions.hpp"
#include "task/notes/pattern_places.hpp"

namespace hippocrypt::task {
namespace {

/// Measures how far apart two mentions are.
class MentionDistances {
 public:
  MentionDistances(std::string_view document, const std::vector<notes::Sentence>& sentences,
                   std::span<const notes::Mention> mentions)
      : before_(document.size() + 1) {
    std::vector<bool> is_marked(document.size());
    for (const notes::Mention& one : mentions) {
      for (std::size_t at = one.span().begin; at < one.span().end; ++at) is_marked[at] = true;
    }
    for (std::size_t at = 0; at < document.size(); ++at) {
      const char c = document[at];
      if (is_marked[at] || is_space(c)) continue;
      const bool begins_word = at == 0 || is_space(document[at - 1]);
      before_[at + 1] = c == ',' || c == ';' ? comma : std::size_t{begins_word};
    }
    static const RE2 joining{R"((?i)\s(?:and|or|plus|y|und|oder|et|ou)\s)"};
    for (const notes::TextPlace word : notes::matched_places(document, joining))
      before_[word.begin + 2] *= conjunction;
    for (const notes::Sentence& one : sentences)
      before_[one.place.begin] += one.is_detail ? sentence : unreachable;
    for (std::size_t at = 1; at < before_.size(); ++at) before_[at] += before_[at - 1];
  }

  std::size_t between(notes::TextPlace a, notes::TextPlace b) const {
    const std::size_t from = std::min(a.end, b.end), to = std::max(a.begin, b.begin);
    return from > to ? 0 : before_[to] - before_[from];
  }

  static constexpr std::size_t conjunction = 3;
  static constexpr std::size_t comma = 1U << 8, sentence = 1U << 20, unreachable = 1U << 30;
  /// A dose crosses a comma rather than go to a drug that has its own behind it.
  static constexpr std::size_t both_sides = comma + 8;

 private:
  std::vector<std::size_t> before_;
};

using MentionList = std::span<notes::Mention* const>;

std::size_t begin_of_mention(const notes::Mention* one) { return one->span().begin; }

/// Holds the targets before and behind a mention.
struct TargetChoice {
  std::array<const notes::Mention*, 2> targets = {};
  std::array<std::size_t, 2> costs = {};  ///< including the best choices of all earlier mentions
  std::array<std::size_t, 2> earlier_sides = {};
};

TargetChoice targets_beside(const notes::Mention& one, MentionList targets,
                            const MentionDistances& distances) {
  TargetChoice choice;
  auto next = std::ranges::lower_bound(targets, one.span().begin, {}, begin_of_mention);
  if (next != targets.begin()) choice.targets[0] = *(next - 1);
  while (next != targets.end() && (*next)->place == one.place) ++next;
  if (next != targets.end()) choice.targets[1] = *next;
  for (std::size_t side = 0; side < 2; ++side) {
    const notes::Mention*& other = choice.targets[side];
    std::size_t& cost = choice.costs[side];
    cost = other == nullptr ? MentionDistances::unreachable
                            : distances.between(one.span(), other->span());
    if (cost >= MentionDistances::unreachable) other = nullptr;
    // A sentence says more about what came before it.
    if (side == 1 && cost >= MentionDistances::sentence) cost += 16 * MentionDistances::sentence;
  }
  return choice;
}

/// Returns each mention's target, or null, with the least sum of costs (Viterbi's algorithm).
std::vector<const notes::Mention*> assign_together(MentionList mentions, MentionList targets,
                                                   const MentionDistances& distances) {
  std::vector<TargetChoice> choices(1);
  for (const notes::Mention* one : mentions) {
    TargetChoice own = targets_beside(*one, targets, distances);
    const TargetChoice& earlier = choices.back();
    for (std::size_t side = 0; side < 2; ++side) {
      const bool surrounds = side == 0 && own.targets[0] == earlier.targets[1];
      const std::size_t forward = earlier.costs[1] + (surrounds ? MentionDistances::both_sides : 0);
      own.earlier_sides[side] = forward < earlier.costs[0] ? 1 : 0;
      own.costs[side] += std::min(forward, earlier.costs[0]);
    }
    choices.push_back(own);
  }
  std::vector<const notes::Mention*> assigned(mentions.size());
  std::size_t side = choices.back().costs[1] < choices.back().costs[0] ? 1 : 0;
  for (std::size_t m = mentions.size(); m > 0; side = choices[m--].earlier_sides[side])
    assigned[m - 1] = choices[m].targets[side];
  return assigned;
}

/// Pairs them in their order in a sentence such as "X and Y at 5 mg and 10 mg, respectively".
void assign_in_order(std::string_view document, const notes::Sentence& sentence,
                     MentionList mentions, MentionList targets,
                     std::span<const notes::Mention*> assigned) {
  static const RE2 cue{R"((?i)\b(?:respectively|respectiv[ae]mente?|bzw)\b)"};
  const auto within = [&sentence](MentionList all) {
    return MentionList{std::ranges::lower_bound(all, sentence.place.begin, {}, begin_of_mention),
                       std::ranges::lower_bound(all, sentence.place.end, {}, begin_of_mention)};
  };
  const MentionList from = within(mentions), to = within(targets);
  if (from.size() < 2 || from.size() != to.size() || from[0]->place == to[0]->place) return;
  if (notes::has_match(text_at(document, sentence.place), cue))
    std::ranges::copy(to, assigned.begin() + (from.data() - mentions.data()));
}

}  // namespace

LinkedPlaces marked_links(const LinkType& type, std::span<const notes::Mention> mentions,
                          std::size_t* misfits) {
  std::multimap<std::pair<std::size_t, std::size_t>, const notes::Mention*> by_anchor;
  for (const notes::Mention& one : mentions) {
    if (one.anchor.end > 0) by_anchor.emplace(std::pair{one.anchor.begin, one.anchor.end}, &one);
  }
  LinkedPlaces places;
  const auto is_added = [&](const notes::Mention& from, const notes::Mention& to) {
    if (!type.leads_from(from.kind) || !type.leads_to(to.kind)) return false;
    places.insert({from.span().begin, from.span().end, to.span().begin, to.span().end});
    return true;
  };
  for (const notes::Mention& one : mentions) {
    for (const notes::Link& link : one.links) {
      auto [other, end] = by_anchor.equal_range({link.other.begin, link.other.end});
      if (link.name != type.name) continue;
      bool fits = false;
      for (; other != end; ++other)
        fits |= is_added(one, *other->second) || is_added(*other->second, one);
      if (!fits && misfits != nullptr) ++*misfits;
    }
  }
  return places;
}

LinkedPlaces predicted_links(const LinkType& type, std::span<const notes::Mention> mentions) {
  LinkedPlaces places;
  for (const notes::Mention& one : mentions) {
    for (const notes::Link& link : one.links) {
      if (link.name == type.name)
        places.insert({one.span().begin, one.span().end, link.other.begin, link.other.end});
    }
  }
  return places;
}

void link_to_nearest(const LinkType& type, std::string_view document,
                     const std::vector<notes::Sentence>& sentences,
                     std::span<notes::Mention> mentions) {
  std::vector<notes::Mention*> targets;
  std::map<std::string_view, std::vector<notes::Mention*>> by_kind;
  for (notes::Mention& one : mentions) {
    std::erase_if(one.links, [&type](const notes::Link& link) { return link.name == type.name; });
    if (one.place && type.leads_to(one.kind)) targets.push_back(&one);
    if (one.place && type.leads_from(one.kind)) by_kind[bare_kind(one.kind)].push_back(&one);
  }
  std::ranges::stable_sort(targets, {}, begin_of_mention);
  const MentionDistances distances{document, sentences, mentions};
  for (auto& [kind, own] : by_kind) {
    std::ranges::stable_sort(own, {}, begin_of_mention);
    std::vector<const notes::Mention*> assigned = assign_together(own, targets, distances);
    for (const notes::Sentence& one : sentences)
      assign_in_order(document, one, own, targets, assigned);
    for (std::size_t m = 0; m < own.size(); ++m) {
      if (assigned[m] != nullptr)
        own[m]->links.push_back({type.name, assigned[m]->span(), assigned[m]->kind, 1, true});
    }
  }
}

}  // namespace hippocrypt::task
