#pragma once
// The part of a head of tags that decides assertions and links (clinical/heads/assertion_head.hpp,
// clinical/heads/link_head.hpp).

#include <array>
#include <cstddef>

namespace hippocrypt::task {

/// Each assertion has an output for each place that a word can have beside a mention.
inline constexpr std::array assertion_zones{"inside", "before", "after"};

/// Each link has one for each place that a word can have in a pair of mentions.
inline constexpr std::array link_zones{"from_earlier", "from_later",    "to_earlier",
                                       "to_later",     "between_later", "between_earlier",
                                       "before_pair",  "behind_pair"};

/// These outputs are stored with this offset, so that other software, which takes a word's largest
/// output for its tag, passes over them.
inline constexpr float assertion_offset = -200;

/// A word has so many targets behind its tags.
inline constexpr std::size_t assertion_targets = 3;

}  // namespace hippocrypt::task
