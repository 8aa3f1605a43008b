#include "task/facts/mention_links.hpp"

#include <algorithm>
#include <map>

#include "base/text.hpp"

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
    for (const notes::Sentence& one : sentences) {
      const bool is_in_item = one.is_listed && one.opens == notes::Opening::sentence;
      before_[one.place.begin] += is_in_item ? sentence : unreachable;
    }
    for (std::size_t at = 1; at < before_.size(); ++at) before_[at] += before_[at - 1];
  }

  std::size_t between(notes::TextPlace a, notes::TextPlace b) const {
    const std::size_t from = std::min(a.end, b.end), to = std::max(a.begin, b.begin);
    return from > to ? 0 : before_[to] - before_[from];
  }

  static constexpr std::size_t comma = 1U << 8, sentence = 1U << 20, unreachable = 1U << 30;

 private:
  std::vector<std::size_t> before_;
};

}  // namespace

LinkedPlaces marked_links(const LinkType& type, std::span<const notes::Mention> mentions) {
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
      for (; link.name == type.name && other != end; ++other) {
        if (!is_added(one, *other->second)) is_added(*other->second, one);
      }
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
  const auto begin_of = [](const notes::Mention* one) { return one->span().begin; };
  std::vector<const notes::Mention*> targets;
  for (const notes::Mention& one : mentions) {
    if (one.place && type.leads_to(one.kind)) targets.push_back(&one);
  }
  std::ranges::stable_sort(targets, {}, begin_of);
  const MentionDistances distances{document, sentences, mentions};
  for (notes::Mention& one : mentions) {
    std::erase_if(one.links, [&type](const notes::Link& link) { return link.name == type.name; });
    if (!one.place || !type.leads_from(one.kind)) continue;
    const auto next = std::ranges::lower_bound(targets, one.place->begin, {}, begin_of);
    const notes::Mention* nearest = nullptr;
    std::size_t least = MentionDistances::unreachable;
    // The first from here on may be the mention itself.
    const auto last = next + std::min<std::ptrdiff_t>(2, targets.end() - next);
    for (auto other = next - (next == targets.begin() ? 0 : 1); other != last; ++other) {
      const std::size_t distance = distances.between(*one.place, (*other)->span());
      if (distance >= least || (*other)->place == one.place) continue;
      least = distance;
      nearest = *other;
    }
    if (nearest != nullptr)
      one.links.push_back({type.name, nearest->span(), nearest->kind, 1, true});
  }
}

}  // namespace hippocrypt::task
