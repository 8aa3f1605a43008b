#pragma once
// Scores mentions by their offsets, in the four schemes of SemEval-2013 task 9.1. Mentions are
// paired as the package nervaluate pairs them.

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "clinical/annotations/fact_scores.hpp"
#include "task/notes/mention.hpp"

namespace hippocrypt::notes {

enum class MentionScheme : std::uint8_t { strict, exact, partial, type };
inline constexpr std::array mention_scheme_names{"strict", "exact", "partial", "type"};

struct MentionCounts {
  std::size_t correct = 0, incorrect = 0, partial = 0, missed = 0, spurious = 0;

  MentionCounts& operator+=(const MentionCounts& other);
  /// Gives a partial match half the credit of a correct one.
  FactScore score() const;
};

/// Pairs each found mention, in their order, with at most one true mention that is still unpaired.
/// Their places count characters. A found mention without any character is spurious.
MentionCounts compare_mentions(std::span<const Mention> there, std::span<const Mention> found,
                               MentionScheme scheme);

}  // namespace hippocrypt::notes
