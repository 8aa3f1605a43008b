#include "clinical/annotations/mention_scores.hpp"

#include <algorithm>
#include <optional>
#include <vector>

namespace hippocrypt::notes {
namespace {

/// Returns whether `found` covers at least one percent of `there`.
bool covers_enough(TextPlace found, TextPlace there) {
  const std::size_t begin = std::max(found.begin, there.begin);
  const std::size_t end = std::min(found.end, there.end);
  return begin < end && 100 * (end - begin) >= there.end - there.begin;
}

std::size_t boundary_distance(TextPlace a, TextPlace b) {
  const auto apart = [](std::size_t x, std::size_t y) { return x < y ? y - x : x - y; };
  return apart(a.begin, b.begin) + apart(a.end, b.end);
}

bool is_correct_mention(const Mention& found, const Mention& there, MentionScheme scheme) {
  const bool needs_kind = scheme == MentionScheme::strict || scheme == MentionScheme::type;
  if (needs_kind && found.kind != there.kind) return false;
  return scheme == MentionScheme::type || boundary_distance(found.span(), there.span()) == 0;
}

}  // namespace

MentionCounts& MentionCounts::operator+=(const MentionCounts& other) {
  correct += other.correct;
  incorrect += other.incorrect;
  partial += other.partial;
  missed += other.missed;
  spurious += other.spurious;
  return *this;
}

FactScore MentionCounts::score() const {
  const std::size_t paired = correct + incorrect + partial;
  return score_of({2 * (paired + missed), 2 * (paired + spurious), 2 * correct + partial, 0},
                  Match::strict);
}

MentionCounts compare_mentions(std::span<const Mention> there, std::span<const Mention> found,
                               MentionScheme scheme) {
  MentionCounts counts;
  std::vector<bool> is_paired(there.size());
  for (const Mention& mention : found) {
    std::optional<std::size_t> correct, overlapped;
    for (std::size_t i = 0; i < there.size(); ++i) {
      if (is_paired[i] || !covers_enough(mention.span(), there[i].span())) continue;
      if (!overlapped) overlapped = i;
      if (!is_correct_mention(mention, there[i], scheme)) continue;
      const std::size_t distance = boundary_distance(mention.span(), there[i].span());
      if (!correct || distance < boundary_distance(mention.span(), there[*correct].span()))
        correct = i;
    }
    if (correct) {
      ++counts.correct;
      is_paired[*correct] = true;
    } else if (overlapped) {
      ++(scheme == MentionScheme::partial ? counts.partial : counts.incorrect);
      is_paired[*overlapped] = true;
    } else {
      ++counts.spurious;
    }
  }
  counts.missed = static_cast<std::size_t>(std::count(is_paired.begin(), is_paired.end(), false));
  return counts;
}

}  // namespace hippocrypt::notes
